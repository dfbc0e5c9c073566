import type { Hash } from '../../../../consensus/codec.js';
import { comparePositions, type Position } from '../../../consensus/history/line.js';
import { LOG_START, type HistoryRequest, type HistoryStatement } from '../../../consensus/history/statement.js';
import { stolenIn, type ListVersions, type ListedMember, type Version } from '../../../consensus/membership/version.js';
import { CLOCK_TOLERANCE_SECONDS } from '../../../consensus/proofs/log/conclusion.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import { nowSeconds, type Clock } from '../../../../node/base/common/time/clock.js';
import type { HistoryDigest } from './history-reader.js';

export type WantedHistory = Omit<HistoryRequest, 'nonce'>;
export type RequestChain = Pick<ChainService, 'node' | 'state'>;

interface CutOff {
  readonly before: Position;
  readonly time: number;
}

/** A member's request in a final block. */
export interface FinalRequest extends WantedHistory, CutOff {
  readonly id: Hash;
  readonly position: Position;
  /** The version of the member list that was in force at the request's position, and at the cut-off. */
  readonly version: Version;
}

/**
 * Returns the cut-off for a request at `position`, or undefined if members must not sign for the one that it names.
 * Entries could still be added before a cut-off that lies after the request, and a cut-off under an earlier version of
 * the list would be vouched for by the wrong members.
 */
export function cutOffOf(
  { part }: WantedHistory,
  position: Position,
  versions: ListVersions,
  chain: RequestChain,
): CutOff | undefined {
  const before = typeof part === 'object' ? part.before : position;
  if (comparePositions(before, position) > 0) return undefined;
  if (versionAt(before.height, versions, chain) !== versionAt(position.height, versions, chain)) return undefined;
  return { before, time: chain.state.monotonicTimeAt(before.height) };
}

/**
 * Returns the version of the member list whose members made the block at this height final. The block at which a new
 * version takes effect still belongs to the old version.
 * @returns undefined for version 0, which can differ between nodes.
 */
export function versionAt(
  height: number,
  versions: ListVersions,
  chain: Pick<ChainService, 'node'>,
): Version | undefined {
  return versions.slice(1).findLast(({ block }) => (chain.node(block)?.height ?? Infinity) < height);
}

/** The members of a version, except those whose keys any version declares stolen. */
export function trustedMembers({ members }: Version, versions: ListVersions): ListedMember[] {
  const stolen = stolenIn(versions);
  return members.filter(({ key }) => !stolen.includes(key));
}

/**
 * Returns how long this member must wait before it signs for a query whose cut-off has this block time, or 0. If blocks
 * are dated ahead, a statement could otherwise show a period as complete while that period is still running, and omit
 * the entries that were posted in it.
 */
export function secondsUntilProvable({ query, time }: Pick<FinalRequest, 'query' | 'time'>, clock: Clock): number {
  if (query.until === undefined || query.until > time) return 0;
  return Math.max(0, query.until - CLOCK_TOLERANCE_SECONDS - nowSeconds(clock));
}

/** @returns undefined if the request is for a whole history that does not fit in one part. */
export function statementFor(
  request: FinalRequest,
  { count, sha256, next }: HistoryDigest,
): HistoryStatement | undefined {
  const { id, query, part, before, time, version } = request;
  const statement = { requestId: id, query, before, time, listVersion: version.number, count, sha256 };
  if (typeof part === 'object') return { ...statement, part: { start: part.start, end: next ?? before } };
  if (next === undefined) return statement;
  return part === 'first' ? { ...statement, part: { start: LOG_START, end: next } } : undefined;
}
