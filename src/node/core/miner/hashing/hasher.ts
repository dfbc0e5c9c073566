import { formatBits, targetOf } from '../../../../consensus/target.js';

/** Injection key of the node's Hasher. */
export const HASHER = Symbol('Hasher');

export const NEW_HASHER = Symbol('NewHasher');
/** Creates a hasher with this initial limit (see Hasher.limit). */
export type NewHasher = (maxHashRate: number) => Hasher;

export type SearchResult =
  | { readonly kind: 'found'; readonly nonce: number }
  /** The search was ended by cancel(), a later search() or stop(). */
  | { readonly kind: 'cancelled' }
  /** All 2^32 nonces were tried: the next search needs another header. */
  | { readonly kind: 'exhausted' };

/**
 * Performs proof of work: varies a header's nonce until its hash is at most the target. A hasher knows nothing about
 * chains. Its results need not be trusted, because the chain validates every block.
 */
export interface Hasher {
  /** Starts the threads, unless they are already running. */
  start(): Promise<void>;
  /**
   * Searches until a nonce is found, the search is cancelled, or all nonces are exhausted. A second search cancels the
   * first.
   * @param header 80 bytes; the nonce in it is ignored.
   * @param target 32 bytes, little endian (see encodeTarget).
   * @throws Error (by rejecting) if no thread is left.
   */
  search(header: Buffer, target: Buffer): Promise<SearchResult>;
  /** Cancels the running search, if any. Its promise resolves immediately, and the threads are free within a few ms. */
  cancel(): void;
  /** Limits the combined hash rate of all threads by waiting between batches of real hashes. 0 means no limit. */
  limit(hashesPerSecond: number): void;
  /** Hashes tried since the process began. */
  readonly hashesDone: number;
  /** Cancels the search and terminates the threads. start() may be called again afterwards. */
  stop(): Promise<void>;
}

/**
 * Encodes the target of `bits` as 32 bytes, little endian.
 * @throws RangeError if the bits are invalid.
 */
export function encodeTarget(bits: number): Buffer {
  const target = targetOf(bits);
  if (target === undefined) throw new RangeError(`bits ${formatBits(bits)} do not encode a valid target`);
  return Buffer.from(target.toString(16).padStart(64, '0'), 'hex').reverse();
}
