// Raw DEFLATE and Brotli have no header, so only an attempt tells them from a token. SAML requests are raw DEFLATE.
import { brotliDecompressSync, constants, inflateRawSync, type Zlib } from 'node:zlib';

/** For one record. */
const MAX_INFLATED_BYTES = 1_048_576;
/** Random bytes can begin like a Brotli block of up to 16 MiB, and fail only after it. */
const MAX_TRIED_BYTES = 17 * 1_048_576;
/** Shorter values are nearly always words and ids, and each attempt takes time. */
const MIN_BYTES = 12;
/** Words and tokens often inflate to a few random bytes. */
const MIN_RESULT_BYTES = 8;
/** The base64 may run on into a word that follows it. */
const MIN_SHARE_USED = 0.9;

interface Result {
  readonly buffer: Buffer;
  readonly engine: Zlib;
}

const OPTIONS = { info: true, maxOutputLength: MAX_TRIED_BYTES };
const INFLATERS: readonly ((bytes: Buffer) => unknown)[] = [
  // A log may have cut the value off.
  (bytes) => inflateRawSync(bytes, { ...OPTIONS, finishFlush: constants.Z_SYNC_FLUSH }),
  (bytes) => brotliDecompressSync(bytes, OPTIONS),
];

/** Short values that do not inflate. Paths and browsers' names return in every line of a log. */
const failed = new Set<string>();
const MAX_FAILED = 10_000;
const MAX_FAILED_BYTES = 256;

/** Inflates the values of one record. */
export class Inflater {
  /** What the values have inflated to. A token can inflate to a few random bytes. */
  readonly results: Buffer[] = [];
  /** Whether a result was left out, because the record inflates to too much. */
  isTooLarge = false;
  #leftBytes = MAX_INFLATED_BYTES;

  /** Returns the results that account for all of the bytes. */
  add(bytes: Buffer): Buffer[] {
    const name = bytes.length <= MAX_FAILED_BYTES ? bytes.toString('latin1') : undefined;
    if (this.isTooLarge || bytes.length < MIN_BYTES || (name !== undefined && failed.has(name))) return [];
    const found = INFLATERS.flatMap((inflate) => this.#attempt(() => inflate(bytes) as Result) ?? []);
    if (found.length === 0 && name !== undefined && !this.isTooLarge) {
      if (failed.size >= MAX_FAILED) failed.clear();
      failed.add(name);
    }
    for (const { buffer } of found) {
      this.#leftBytes -= buffer.length;
      if (this.#leftBytes < 0) this.isTooLarge = true;
      else this.results.push(buffer);
    }
    return found
      .filter(({ engine }) => engine.bytesWritten >= bytes.length * MIN_SHARE_USED)
      .map(({ buffer }) => buffer);
  }

  #attempt(inflate: () => Result): Result | undefined {
    try {
      const result = inflate();
      return result.buffer.length < MIN_RESULT_BYTES ? undefined : result;
    } catch (error) {
      this.isTooLarge ||= error instanceof RangeError;
      return undefined;
    }
  }
}
