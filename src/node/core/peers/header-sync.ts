import type { ChainService } from '../chain/chain.service.js';
import { nowSeconds, type Clock } from '../../base/common/clock.js';
import { linkHeader, type BlockNode } from '../../../consensus/block-tree.js';
import { checkHeaderContext, checkProofOfWork } from '../../../consensus/check-header.js';
import type { Hash } from '../../../consensus/codec.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { WireError, type BodyOf } from './protocol/messages.js';
import type { Peer } from './peer.js';
import { LIMITS, decodeHeaders, encodeHashes, type HashedHeader } from './protocol/wire.js';

/**
 * Time limit for fetching headers. Each new header extends the limit by RUN_MS_PER_HEADER, which is enough to download
 * full responses at 64 kbit/s.
 */
const RUN_MS = 30_000;
const RUN_MS_PER_HEADER = 10;
/**
 * Number of responses that may consist mostly of repeated headers. A few are tolerated because a peer that reorganises
 * resends its branch from the fork point.
 */
const MAX_REPEATS = 2;
/** Maximum number of header messages before the blocks must be fetched. This bounds memory use. */
const MAX_ROUNDS = 50;
/** Maximum number of headers that one fetch keeps in memory. */
export const MAX_RUN_HEADERS = MAX_ROUNDS * LIMITS.headers;

/** Called when a header cannot be accepted yet because its timestamp is too far in the future (`time-too-new`). */
export type TooNew = (error: RuleError) => void;

/** Headers of a peer's chain whose blocks we lack. */
export interface HeaderBranch {
  /** Validated and linked headers, in ascending order. */
  readonly nodes: readonly BlockNode[];
  /**
   * Why the fetch ended. 'whole': the peer has no more headers. 'too-new': the next header is too far in the future.
   * 'cut': the limit on headers was reached. 'slow': the time limit was reached.
   */
  readonly end: 'whole' | 'too-new' | 'cut' | 'slow';
}

export interface HeaderFetchOptions {
  readonly peer: Peer;
  readonly chain: ChainService;
  readonly clock: Clock;
  /**
   * Timeout for each response. While other peers are waiting for their turn to sync, it is also the time limit for the
   * whole fetch.
   */
  readonly timeoutMs: number;
  readonly othersWait?: () => boolean;
  /** Called if a header is too far in the future. The branch ends before that header. */
  readonly tooNew?: TooNew;
}

/**
 * Fetches and validates the headers by which a peer's chain differs from ours. Nothing is stored. Each header's proof
 * of work, bits and time are checked, as are the pinned blocks, before any body is requested. The fetch is bounded in
 * length, time and repetition, whatever work the peer claims.
 * @throws RuleError if a header breaks a rule; WireError if a response does not link (`unrequested-data`) or responses
 * keep repeating headers (`stalling`); RequestFailedError.
 */
export async function fetchHeaders(options: HeaderFetchOptions): Promise<HeaderBranch> {
  const { peer, chain, clock, timeoutMs, othersWait = () => false, tooNew = () => {} } = options;
  const nodes: BlockNode[] = [];
  const seen = new Set<Hash>();
  const startMs = clock.monotonicMs();
  let repeats = 0;
  const request = (after: readonly Hash[]): Promise<BodyOf<'headers'>> => {
    const locator = [...after, ...chain.locator()].slice(0, LIMITS.locator);
    const value = { locator: encodeHashes(locator), stopHash: Buffer.alloc(0) };
    const response = peer.session.request({ $case: 'getHeaders', value }, 'headers', timeoutMs, () => !othersWait());
    // Avoid an unhandled rejection: the response is never awaited if an earlier header ends the fetch.
    response.catch(() => {});
    return response;
  };
  let next = request([]);
  for (let round = 1; round <= MAX_ROUNDS; round++) {
    const headers = decodeHeaders(await next);
    // Request the next batch now, so that it is in flight while this one is validated.
    if (headers.length === LIMITS.headers && round < MAX_ROUNDS) next = request([headers.at(-1)!.hash]);
    const isTimely = appendHeaders(nodes, headers, chain, nowSeconds(clock), tooNew);
    const last = headers.at(-1);
    if (last !== undefined) peer.known.add(last.hash);
    if (!isTimely) return { nodes, end: 'too-new' };
    const seenBefore = seen.size;
    for (const { hash } of headers) seen.add(hash);
    const fresh = seen.size - seenBefore;
    if (last === undefined || fresh === 0 || headers.length < LIMITS.headers) return { nodes, end: 'whole' };
    if (fresh < headers.length / 2 && ++repeats > MAX_REPEATS) {
      throw new WireError(
        'stalling',
        `${repeats} responses repeat headers; the last one repeats ${headers.length - fresh}`,
      );
    }
    const tookMs = clock.monotonicMs() - startMs;
    const limitMs = othersWait() ? timeoutMs : RUN_MS + RUN_MS_PER_HEADER * seen.size;
    if (tookMs > limitMs) return { nodes, end: 'slow' };
  }
  return { nodes, end: 'cut' };
}

/**
 * Appends the new headers of one message to `branch`. If the peer has reorganised since its last message, the branch is
 * truncated first. Returns false if a header is too far in the future, so that the rest must wait.
 */
function appendHeaders(
  branch: BlockNode[],
  headers: readonly HashedHeader[],
  chain: ChainService,
  now: number,
  tooNew: TooNew,
): boolean {
  let previous: Hash | undefined;
  let isPastStored = false;
  for (const { hash, header } of headers) {
    if (previous !== undefined && header.previousHash !== previous) {
      throw new WireError('unrequested-data', `header ${hash} does not follow the one before it`);
    }
    previous = hash;
    // A lookup that misses costs a query, and no descendant of a missing block can be stored.
    isPastStored ||= chain.node(hash) === undefined;
    if (!isPastStored) continue;
    const parent = cutBackTo(branch, header.previousHash) ?? chain.node(header.previousHash);
    if (parent === undefined) {
      throw new WireError('unrequested-data', `header ${hash} does not link to the requested chain`);
    }
    const invalid = chain.validator.invalidCode(hash);
    if (invalid !== undefined) throw new RuleError(invalid, `block ${hash} is known to be invalid`);
    try {
      checkProofOfWork(header, hash, chain.params);
      checkHeaderContext(header, hash, parent, chain.params, now);
    } catch (error) {
      if (!(error instanceof RuleError) || error.code !== 'time-too-new') throw error;
      tooNew(error);
      return false;
    }
    branch.push(linkHeader(hash, header, parent));
  }
  return true;
}

/**
 * Truncates the branch so that it ends at `hash`, and returns that node. If the hash is not in the branch, empties the
 * branch and returns undefined.
 */
function cutBackTo(branch: BlockNode[], hash: Hash): BlockNode | undefined {
  const index = branch.findLastIndex((node) => node.hash === hash);
  branch.length = index + 1;
  return branch[index];
}

/** Finds the first hash in `locator` that is on our active chain, and returns the headers that follow that block. */
export function serveHeaders(chain: ChainService, locator: readonly Hash[], stopHash: Hash | undefined): Buffer[] {
  const fork = chain.findLocatorFork(locator);
  const stop = stopHash === undefined ? undefined : chain.node(stopHash);
  const limit =
    stop !== undefined && chain.isActive(stop)
      ? Math.min(LIMITS.headers, Math.max(0, stop.height - fork.height))
      : LIMITS.headers;
  return chain.blocks.activeHeaders(fork.height + 1, limit);
}
