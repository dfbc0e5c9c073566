import type { Hash } from '../../../consensus/codec.js';
import type { Position } from '../../../consensus/history/line.js';
import type { HistoryQuery } from '../../../consensus/history/query.js';
import type { HistoryStatement } from '../../../consensus/history/statement.js';
import { stolenIn, type ListVersions, type ListedMember, type Version } from '../../../consensus/membership/version.js';
import { CLOCK_TOLERANCE_SECONDS } from '../../../consensus/proofs/log/verdict.js';
import type { ChainService } from '../../core/chain/chain.service.js';
import { nowSeconds, type Clock } from '../../base/common/clock.js';
import type { HistoryDigest } from './history-reader.js';

/** A member's request in a final block. */
export interface FinalRequest {
  readonly id: Hash;
  readonly query: HistoryQuery;
  readonly position: Position;
  readonly time: number;
  /** The version of the member list that was in force at the request's position. */
  readonly version: Version;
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

export function statementFor(request: FinalRequest, digest: HistoryDigest): HistoryStatement {
  const { id, query, position, time, version } = request;
  return { requestId: id, query, before: position, time, listVersion: version.number, ...digest };
}
