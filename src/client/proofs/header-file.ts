import type { HeaderPage } from '../answers.js';
import { bytesOfHex, hexOf, concatBytes } from '../bytes.js';
import type { RequestOptions } from '../http/http.js';
import { MinichainError } from '../minichain-error.js';
import { sharedLimit } from '../http/retry.js';
import type { QueryOf } from '../routes.js';

const HEADER_BYTES = 80;
const PAGE_HEADERS = 2_000;
/** The search for the fork point first steps back this many blocks. Each further step is twice as long. */
const FIRST_STEP = 6;

interface HeaderNode {
  headers(query: QueryOf<'GET /headers'>, options?: RequestOptions): Promise<HeaderPage>;
}

/**
 * Returns the headers of the active chain as one file, 80 bytes each, starting with the genesis block. `kept` is a
 * header file from an earlier call. Only the headers that it lacks are downloaded, including replacements for any that
 * a reorganisation has undone.
 * @throws MinichainError `other-network` if `kept` starts with a different genesis block.
 */
export async function continueHeaders(
  node: HeaderNode,
  kept: Uint8Array,
  options: RequestOptions,
): Promise<Uint8Array> {
  const request = sharedLimit(options);
  const headers = (from: number): Promise<HeaderPage> => node.headers({ from, limit: PAGE_HEADERS }, request());
  const count = Math.floor(kept.length / HEADER_BYTES);
  const keptAt = (height: number): string => hexOf(kept.subarray(height * HEADER_BYTES, (height + 1) * HEADER_BYTES));
  let from = Math.max(0, count - 1);
  let page = await headers(from);
  const isOther = (): boolean => count > 0 && page.headers[0] !== keptAt(from);
  for (let step = FIRST_STEP; isOther(); step *= 2) {
    if (from === 0) {
      const detail = 'the saved headers belong to a different network than the node: start a new file';
      throw new MinichainError({ code: 'other-network', detail });
    }
    from = Math.max(0, from - step);
    page = await headers(from);
  }
  const parts = [kept.subarray(0, from * HEADER_BYTES)];
  for (let height = from; page.headers.length > 0; page = await headers(height)) {
    const bytes = bytesOfHex(page.headers.join(''));
    if (bytes.length !== page.headers.length * HEADER_BYTES) {
      throw new MinichainError({ code: 'not-a-node', detail: `the headers from height ${height} on are malformed` });
    }
    parts.push(bytes);
    height += page.headers.length;
    if (height >= page.length) break;
  }
  const file = concatBytes(parts);
  // A node that is behind must not shorten the file.
  const isBehind = file.length < kept.length && file.every((byte, at) => byte === kept[at]);
  return isBehind ? kept : file;
}
