// Reads the list of `erase --hashes`, whatever its separators, quotes, further columns and encoding are.
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { readInputParts } from '../../../cli/kit/files/files.js';
import { plural, wrapped } from '../../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../../cli/kit/output/terminal.js';
import { BUCKETS, bucketOf } from './line-index.js';

const MAX_LIST_BYTES = 512 * 1024 * 1024;
const MAX_WORD_LENGTH = 65_536;
const HASH_BYTES = 32;
/** A hash, and the end offset of the previous slot in its bucket. */
const SLOT_BYTES = HASH_BYTES + 4;
const TOKEN = /[\r\n#]|"(?:private|salt)[\\"]?":|[\da-z]+/gi;
/** Joining files that lack a last line feed leaves several hashes in one word. */
const HASHES = /^(?:0x)?((?:[\da-f]{64})+)$/i;
const PART_OF_HASH = /[\da-f]{20}/i;

/** A hash table in one buffer. A Set of a million strings would need several times the memory. */
export class HashList {
  readonly #buckets = new Uint32Array(BUCKETS);
  #slots = Buffer.alloc(1024 * SLOT_BYTES);
  size = 0;

  has(hash: string): boolean {
    const bytes = Buffer.from(hash, 'hex');
    for (let end = this.#buckets[bucketOf(hash)]!; end > 0; end = this.#slots.readUInt32LE(end - 4))
      if (bytes.compare(this.#slots, end - SLOT_BYTES, end - 4) === 0) return true;
    return false;
  }

  add(hash: string): void {
    if (this.has(hash)) return;
    const start = this.size++ * SLOT_BYTES;
    if (start === this.#slots.length) this.#slots = Buffer.concat([this.#slots], 2 * start);
    this.#slots.write(hash, start, 'hex');
    this.#slots.writeUInt32LE(this.#buckets[bucketOf(hash)]!, start + HASH_BYTES);
    this.#buckets[bucketOf(hash)] = start + SLOT_BYTES;
  }
}

/** @throws CliError (usage) */
export async function readHashList(path: string, { stdin, stderr }: Terminal): Promise<HashList> {
  const hashes = new HashList();
  const line = new Set<'hash' | 'part' | 'word' | 'comment'>();
  let number = 1;
  let skipped = 0;
  let firstSkipped = 0;
  const refusal = (reason: string): CliError => new CliError(`line ${number} of --hashes ${reason}`, EXIT.usage);
  const endLine = (): void => {
    if (line.has('part') && !line.has('hash')) throw refusal('has a damaged hash: a hash has 64 hex digits');
    if (line.has('part') || (line.has('word') && !line.has('hash'))) {
      skipped++;
      firstSkipped ||= number;
    }
    line.clear();
  };
  const take = (token: string): void => {
    const digits = HASHES.exec(token)?.[1];
    if (digits !== undefined) {
      if (line.has('comment')) throw refusal('has a hash in a comment: remove the comment or its #');
      for (let at = 0; at < digits.length; at += 2 * HASH_BYTES) hashes.add(digits.slice(at, at + 2 * HASH_BYTES));
      line.add('hash');
    } else if (token === '\n' || token === '\r') {
      endLine();
      if (token === '\n') number++;
    } else if (token.startsWith('"')) {
      // A history has the hashes of all its records, so the wrong file would erase them all. A hash that is not
      // first in its line may be the entry's id.
      if ([...line][0] !== 'hash') throw refusal('is a record or an entry: give a list of hashes');
    } else if (token !== '#') line.add(PART_OF_HASH.test(token) ? 'part' : 'word');
    // Between other words, a # is more likely part of a ticket's number.
    else if (line.size === 0 || line.has('hash')) line.add('comment');
  };

  let rest = '';
  await readInputParts({ path, stdin, what: 'the list of hashes', maxBytes: MAX_LIST_BYTES }, (chunk) => {
    // Without its zero bytes, a hash in UTF-16 is ASCII.
    const text = rest + chunk.toString('latin1').replaceAll('\0', '');
    const end = Math.max(...Array.from('\r\n\t ,;|', (separator) => text.lastIndexOf(separator))) + 1;
    text.slice(0, end).match(TOKEN)?.forEach(take);
    rest = text.slice(end);
    if (rest.length > MAX_WORD_LENGTH) throw refusal('is too long: give one hash per line');
  });
  rest.match(TOKEN)?.forEach(take);
  endLine();
  if (hashes.size === 0) throw new CliError('the list has no hashes: a hash has 64 hex digits', EXIT.usage);
  if (skipped > 0) {
    const warning = `skipped text that is no hash in ${plural(skipped, 'line')} of --hashes, first in line ${firstSkipped}`;
    stderr.write(wrapped(`minichain: warning: ${warning}`, widthOf(stderr)));
  }
  return hashes;
}
