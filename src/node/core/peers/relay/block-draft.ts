import { MAX_BLOCK_TRANSACTIONS } from '../../../../consensus/block.js';
import { encodeVarint } from '../../../../consensus/codec.js';
import { DEFAULT_MAX_BLOCK_BYTES } from '../../../../consensus/params.js';
import { decodePositions } from './entry-positions.js';
import { WireError, type BodyOf } from '../link/messages.js';
import { SHORT_ID_BYTES, shortIdAt } from './short-ids.js';
import { checkBlockBytes, checkCount } from '../link/wire.js';

/** A block under reconstruction, in which some entries may still be missing. */
export class BlockDraft {
  readonly #entries: (Uint8Array | undefined)[];
  readonly #message: BodyOf<'newCompactBlock'>;

  /** @throws WireError `malformed-message`, `oversized-message`, `unrequested-data`. */
  constructor(message: BodyOf<'newCompactBlock'>) {
    const { coinbase, shortIds, included, entries } = message;
    if (coinbase === undefined) throw new WireError('malformed-message', 'a NewCompactBlock without a coinbase');
    const count = shortIds.length / SHORT_ID_BYTES;
    if (!Number.isInteger(count)) throw new WireError('malformed-message', 'a truncated short id');
    checkCount(count, MAX_BLOCK_TRANSACTIONS - 1, 'short ids');
    const bytes = entries.reduce((sum, { raw }) => sum + raw.length, coinbase.raw.length);
    checkCount(bytes, DEFAULT_MAX_BLOCK_BYTES, 'bytes of a block');
    this.#message = message;
    this.#entries = Array.from({ length: count }, () => undefined);
    this.putAll(decodePositions(included, count), entries);
  }

  get count(): number {
    return this.#entries.length;
  }

  get missing(): number[] {
    return this.#entries.flatMap((entry, position) => (entry === undefined ? position : []));
  }

  /** Maps the short id of each missing entry to its position. */
  wanted(): Map<number, number> {
    return new Map(this.missing.map((position) => [shortIdAt(this.#message.shortIds, position), position]));
  }

  put(position: number, entry: Uint8Array): void {
    this.#entries[position] = entry;
  }

  /** @throws WireError `unrequested-data` unless there is exactly one entry per position. */
  putAll(positions: readonly number[], entries: readonly { readonly raw: Uint8Array }[]): void {
    if (entries.length !== positions.length) {
      throw new WireError('unrequested-data', `${entries.length} entries for ${positions.length} positions in a block`);
    }
    for (const [index, position] of positions.entries()) this.put(position, entries[index]!.raw);
  }

  /**
   * Serialises the block. All entries must be present.
   * @throws RuleError `bad-blk-length` if the entries taken from the mempool make the block too large.
   */
  encode(): Buffer {
    const { header, coinbase } = this.#message;
    const entries = this.#entries.map((entry) => entry!);
    const parts = [header!.raw, encodeVarint(this.count + 1), coinbase!.raw, ...entries];
    checkBlockBytes(parts.reduce((sum, part) => sum + part.length, 0));
    return Buffer.concat(parts);
  }
}
