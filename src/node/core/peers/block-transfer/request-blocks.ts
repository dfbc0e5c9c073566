import type { Hash } from '../../../../consensus/codec.js';
import { hash256 } from '../../../../consensus/hash.js';
import { decodeHeader, HEADER_BYTES } from '../../../../consensus/header.js';
import { WireError } from '../protocol/messages.js';
import type { Session } from '../sessions/session.js';
import { checkBlockCount, checkCount, encodeHashes } from '../protocol/wire.js';

const TIMEOUT_MS = 10_000;

/** Blocks by hash, or a range of the peer's active chain. */
export type BlockQuery = { readonly hashes: readonly Hash[] } | { readonly height: number; readonly limit: number };

/** A block that was asked for. Nothing else about it has been checked. */
export interface FetchedBlock {
  readonly hash: Hash;
  readonly raw: Buffer;
}

/**
 * Requests blocks, and checks that the response has only requested ones, each once. The peer may leave out any.
 * @throws RequestFailedError; WireError `unrequested-data` or `oversized-message`; RuleError `bad-header-encoding`.
 */
export async function requestBlocks(
  session: Session,
  query: BlockQuery,
  timeoutMs = TIMEOUT_MS,
  isArriving?: () => boolean,
): Promise<FetchedBlock[]> {
  const value =
    'hashes' in query
      ? { hashes: encodeHashes(query.hashes), startIndex: 0, limit: 0 }
      : { hashes: [], startIndex: query.height, limit: query.limit };
  const response = await session.request({ $case: 'getBlocks', value }, 'blocks', timeoutMs, undefined, isArriving);
  checkBlockCount(response.blocks.length);
  const blocks = response.blocks.map(({ raw }) => ({ hash: hash256(raw.subarray(0, HEADER_BYTES)), raw }));
  const stray = 'hashes' in query ? notAmong(query.hashes, blocks) : notInRange(query.limit, blocks);
  if (stray !== undefined) throw new WireError('unrequested-data', `block ${stray.hash} was not requested`);
  return blocks;
}

function notAmong(hashes: readonly Hash[], blocks: readonly FetchedBlock[]): FetchedBlock | undefined {
  const open = new Set(hashes);
  return blocks.find(({ hash }) => !open.delete(hash));
}

/** The first block of a range may be any, because the peer may be on another branch. The others must follow it. */
function notInRange(limit: number, blocks: readonly FetchedBlock[]): FetchedBlock | undefined {
  checkCount(blocks.length, limit, 'blocks');
  return blocks
    .slice(1)
    .find(({ raw }, i) => decodeHeader(raw.subarray(0, HEADER_BYTES)).previousHash !== blocks[i]!.hash);
}
