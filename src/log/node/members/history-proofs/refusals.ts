import { count } from '../../../../common/text/words.js';
import { momentInWords } from '../../../consensus/proofs/log/sentence.js';
import { HttpProblem, tryAgainLater } from '../../../../node/base/common/http/http-problem.js';
import type { MembersService } from '../members.service.js';
import type { Membership } from '../membership/membership.js';
import { MAX_HISTORY_ENTRIES, MAX_HISTORY_MIB } from './limits.js';

/** The part of the membership that history proofs need. */
export type Prover = Pick<Membership, 'gate' | 'version' | 'versions' | 'voting'>;

export const RETRY_AFTER_SECONDS = 5;

/** @throws HttpProblem 409 `log-split`, `not-migrated` */
export function provingMembership(members: MembersService): Prover {
  const { membership } = members;
  members.checkNotSplit();
  if (membership.version.number === 0) {
    const detail =
      'history proofs need the member list in the log, and it is not there yet (`minichain status` says why)';
    throw new HttpProblem(409, 'not-migrated', detail);
  }
  return membership;
}

export function stillIndexing(indexedHeight: number, height: number): HttpProblem {
  const reason = `this node is building its history index, and has reached block ${count(indexedHeight)} of ${count(height)}`;
  return tryAgainLater(503, 'history-indexing', reason, RETRY_AFTER_SECONDS);
}

export function describeDatedAhead(blockTime: number): string {
  return `the time range ends in the future by this node's clock, but blocks are already dated ${momentInWords(blockTime)}, so the history could omit entries of that period`;
}

export function queryTooBroad(reason: string): HttpProblem {
  const detail = `one statement covers at most ${count(MAX_HISTORY_ENTRIES)} entries and ${MAX_HISTORY_MIB} MiB, and ${reason}; request it in parts, with ?part=first, the client's proveHistoryInParts, or \`history --prove\``;
  const limits = { maxEntries: MAX_HISTORY_ENTRIES, maxBytes: MAX_HISTORY_MIB * 2 ** 20 };
  return new HttpProblem(422, 'query-too-broad', detail, {}, limits);
}

export function historyTooLarge(): HttpProblem {
  return queryTooBroad('this history is larger');
}

export function badCutOff(): HttpProblem {
  const detail =
    "the member list has changed since the first part, or that part's cut-off is not final on this node; request a new proof";
  return new HttpProblem(409, 'bad-cut-off', detail);
}
