// How two nodes find out where their chains differ. One sends a locator: hashes from its tip back to the genesis
// block, ever further apart. The other finds the first of them in its own chain, and answers with the headers after it.
// Headers are small and prove their work, so a node can judge a branch before it downloads any block.
import { linkHeader, type BlockNode } from '../../../consensus/block-tree.js';
import { checkHeaderContext, checkProofOfWork } from '../../../consensus/check-header.js';
import type { Hash } from '../../../consensus/codec.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { nowSeconds, type Clock } from '../../base/common/time/clock.js';
import type { ChainService } from '../chain/chain.service.js';
import type { Peer } from './peer.js';
import { WireError, type BodyOf } from './protocol/messages.js';
import { LIMITS, decodeHeaders, encodeHashes, type HashedHeader } from './protocol/wire.js';
import type { HeaderLimits, HeadersEnd } from './sync/header-limits.js';

/** Called when a header cannot be accepted yet because its timestamp is too far in the future (`time-too-new`). */
type TooNew = (error: RuleError) => void;

/** Headers of a peer's chain whose blocks we lack. */
export interface HeaderBranch {
  /** Validated and linked headers, in ascending order. */
  readonly nodes: readonly BlockNode[];
  /** The chain work of the peer's last valid header, even if we store that block on a side branch. */
  readonly shownWork: bigint;
  /**
   * Why the fetch ended. 'whole': the peer has no more headers. 'cut' and 'slow': we reached our limit on headers or on
   * time. 'too-new': the next header's time is too far in the future.
   */
  readonly end: HeadersEnd;
}

export interface HeaderFetch {
  readonly peer: Peer;
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly limits: HeaderLimits;
  readonly tooNew?: TooNew;
  /** Called after each response with the first and the last new header that have been validated. */
  readonly progress?: (first: BlockNode, last: BlockNode) => void;
}

/**
 * Fetches and validates the headers by which a peer's chain differs from ours. Nothing is stored.
 * @throws RuleError if a header breaks a rule; WireError if responses do not link, or repeat; RequestFailedError.
 */
export async function fetchHeaders(fetch: HeaderFetch): Promise<HeaderBranch> {
  const { peer, chain, clock, limits, tooNew = () => {}, progress } = fetch;
  const nodes: BlockNode[] = [];
  let shownWork = 0n;
  let response = requestHeaders(fetch, chain.locator());
  for (;;) {
    const headers = decodeHeaders(await response);
    const last = headers.at(-1);
    const hasMore = last !== undefined && headers.length === LIMITS.headers;
    // Request the next batch now, so that it is in flight while this one is validated.
    if (hasMore && !limits.isLastRound) response = requestHeaders(fetch, [last.hash, ...chain.locator()]);
    const isTimely = appendHeaders(nodes, headers, chain, nowSeconds(clock), tooNew);
    if (last !== undefined) peer.known.add(last.hash);
    const shown = nodes.at(-1);
    if (shown !== undefined) progress?.(nodes[0]!, shown);
    shownWork = (shown ?? (last && chain.node(last.hash)))?.chainWork ?? shownWork;
    if (!isTimely) return { nodes, shownWork, end: 'too-new' };
    const end = hasMore ? limits.endAfter(headers) : 'whole';
    if (end !== undefined) return { nodes, shownWork, end };
  }
}

function requestHeaders({ peer, limits }: HeaderFetch, locator: readonly Hash[]): Promise<BodyOf<'headers'>> {
  const value = { locator: encodeHashes(locator.slice(0, LIMITS.locator)), stopHash: Buffer.alloc(0) };
  const response = peer.session.request(
    { $case: 'getHeaders', value },
    'headers',
    limits.timeoutMs,
    () => !limits.othersWait(),
    limits.isArriving,
  );
  // Avoid an unhandled rejection: the response is never awaited if an earlier header ends the fetch.
  response.catch(() => {});
  return response;
}

/**
 * Checks the proof of work, difficulty and time of each new header, and appends it to `branch`. If the peer has
 * reorganised since its last message, the branch is truncated first. Returns false if a header is too far in the
 * future, so that the rest must wait.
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
      if (error instanceof RuleError) chain.reports.rejectedBlocks.add(hash, header.previousHash, error.code);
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

/** The other side: finds the first hash of `locator` in our active chain, and returns the headers after that block. */
export function serveHeaders(chain: ChainService, locator: readonly Hash[], stopHash: Hash | undefined): Buffer[] {
  const fork = chain.findLocatorFork(locator);
  const stop = stopHash === undefined ? undefined : chain.node(stopHash);
  const limit =
    stop !== undefined && chain.isActive(stop)
      ? Math.min(LIMITS.headers, Math.max(0, stop.height - fork.height))
      : LIMITS.headers;
  return chain.blocks.activeHeaders(fork.height + 1, limit);
}
