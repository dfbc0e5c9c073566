// Reads a long JSON proof without holding its text. Its headers take half the space as bytes, and no heap.
import { randomBytes } from 'node:crypto';
import type { Readable } from 'node:stream';
import { HEADER_BYTES } from '../../../consensus/header.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import { MAX_PROOF_BYTES } from '../../../consensus/proofs/work/json-proof.js';
import { readInputParts } from './files.js';

/** A shorter file is left as it is. In a longer proof, the list of headers begins within this many bytes. */
const PLAIN_BYTES = 1024 * 1024;
const SLAB_HEADERS = 16_384;
/** An item that is still incomplete after this many characters is not a header. */
const MAX_ITEM_CHARS = 4_096;

const JSON_OBJECT = /^(\xef\xbb\xbf)?\s*\{/;
const LIST_START = /"headers"[ \t\r\n]*:[ \t\r\n]*\[[ \t\r\n]*(?=")/;
/** A header that another string follows. The last one is left to the JSON parser, like anything malformed. */
const ITEM = /"([0-9a-f]{160})"[ \t\r\n]*,[ \t\r\n]*(?=")/y;

/** A run of headers that was taken out of a JSON list. One placeholder replaces them in the text. */
export class PackedHeaders {
  /** Random, so that no file can contain it. */
  readonly placeholder = randomBytes(HEADER_BYTES);
  /** Bounded by half of MAX_PROOF_BYTES. */
  readonly #slabs: Buffer[] = [];
  #count = 0;

  add(hex: string): void {
    const at = this.#count++ % SLAB_HEADERS;
    if (at === 0) this.#slabs.push(Buffer.alloc(SLAB_HEADERS * HEADER_BYTES));
    this.#slabs.at(-1)!.write(hex, at * HEADER_BYTES, 'hex');
  }

  /** Yields the parsed list with the packed headers in place of the placeholder. */
  *restore(parsed: readonly Uint8Array[]): Generator<Uint8Array> {
    for (const header of parsed) {
      if (this.placeholder.equals(header)) yield* this.#all();
      else yield header;
    }
  }

  /** Runs a parser of the remaining text, and makes its errors refer to the original file. */
  parse<T>(parser: () => T): T {
    try {
      return parser();
    } catch (error) {
      if (!(error instanceof ProofError) || this.#count === 0) throw error;
      const message = error.message
        .replace(/^headers\[(\d+)\]/, (_, index: string) => `headers[${Number(index) + this.#count - 1}]`)
        .replace(/ at position \d+.*/, '');
      throw new ProofError(error.check, message);
    }
  }

  *#all(): Generator<Uint8Array> {
    for (let index = 0; index < this.#count; index++) {
      const start = (index % SLAB_HEADERS) * HEADER_BYTES;
      yield this.#slabs[Math.floor(index / SLAB_HEADERS)]!.subarray(start, start + HEADER_BYTES);
    }
  }
}

/**
 * Reads a proof or a header file of any format.
 * @returns in `rest`, the file without the headers that are in `packed`.
 * @throws CliError (usage)
 */
export async function readPacked(
  path: string,
  stdin: Readable,
  what: string,
): Promise<{ rest: Buffer; packed: PackedHeaders }> {
  const packed = new PackedHeaders();
  const rest: Buffer[] = [];
  let length = 0;
  /** The text of the list that is not packed yet. Undefined outside the list. */
  let list: string | undefined;
  const pack = (text: string): void => {
    let end = 0;
    ITEM.lastIndex = 0;
    for (let item = ITEM.exec(text); item !== null; item = ITEM.exec(text)) {
      packed.add(item[1]!);
      end = ITEM.lastIndex;
    }
    list = text.slice(end);
    if (list.length > MAX_ITEM_CHARS) endList();
  };
  const endList = (): void => {
    rest.push(Buffer.from(list ?? '', 'latin1'));
    list = undefined;
  };
  const beginList = (): void => {
    const text = Buffer.concat(rest).toString('latin1');
    const start = JSON_OBJECT.test(text) ? LIST_START.exec(text) : null;
    if (start === null) return;
    const end = start.index + start[0].length;
    rest.splice(0, Infinity, Buffer.from(`${text.slice(0, end)}"${packed.placeholder.toString('hex')}",`, 'latin1'));
    pack(text.slice(end));
  };
  await readInputParts({ path, stdin, what, maxBytes: MAX_PROOF_BYTES }, (chunk) => {
    if (list === undefined) rest.push(chunk);
    else pack(list + chunk.toString('latin1'));
    if (length < PLAIN_BYTES && length + chunk.length >= PLAIN_BYTES) beginList();
    length += chunk.length;
  });
  endList();
  return { rest: Buffer.concat(rest), packed };
}
