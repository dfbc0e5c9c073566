import type { Hash } from '../../../../consensus/codec.js';
import type { NetworkKinds, Transaction } from '../../../../consensus/transaction.js';
import type { Turns } from '../../../base/common/time/turns.js';
import { WireError, type BodyOf } from '../protocol/messages.js';
import type { Peer } from '../peer.js';
import { LIMITS, decodeHashes, decodeTransactions, encodeHashes } from '../protocol/wire.js';
import type { EntryIntake } from './entry-intake.js';

const RESPONSE_TIMEOUT_MS = 10_000;

export interface ListFetchDeps {
  readonly intake: EntryIntake;
  readonly turns: Turns;
}

export interface FetchedEntries {
  readonly response: BodyOf<'transactions'>;
  /** Decoded on demand. Read them all before taking the next response. */
  readonly entries: Iterable<Transaction>;
  /** Whether the response lacks some of the requested entries. */
  readonly isPartial: boolean;
}

/**
 * Yields the listed ids that this node lacks, in the peer's order, in pages that fit into one request.
 * @throws WireError
 */
export async function* missingPages(
  peer: Peer,
  { ids }: BodyOf<'mempool'>,
  deps: ListFetchDeps,
): AsyncGenerator<Hash[]> {
  for (let start = 0; start < ids.length; start += LIMITS.transactions) {
    if (start > 0) await deps.turns.next();
    const page = decodeHashes(ids.slice(start, start + LIMITS.transactions), LIMITS.transactions);
    for (const id of page) peer.known.add(id);
    const missing = await deps.intake.missing(page);
    if (missing.length > 0) yield missing;
  }
}

/**
 * Requests entries, and yields each response. A peer cannot prolong this without sending data: ids that it left
 * unanswered are requested again only if its response had at least LIMITS.fullAnswerBytes.
 * @throws RequestFailedError
 */
export async function* requestEntries(
  { session }: Peer,
  ids: readonly Hash[],
  { intake }: ListFetchDeps,
): AsyncGenerator<FetchedEntries> {
  for (let wanted = ids; wanted.length > 0;) {
    const request = { $case: 'getTransactions', value: { ids: encodeHashes(wanted) } } as const;
    const response = await session.request(request, 'transactions', RESPONSE_TIMEOUT_MS);
    const { transactions } = response;
    const unanswered = new Set(wanted);
    yield {
      response,
      entries: requestedIn(response, unanswered, intake.network),
      isPartial: transactions.length < wanted.length,
    };
    const bytes = transactions.reduce((sum, { raw }) => sum + raw.length, 0);
    wanted = bytes < LIMITS.fullAnswerBytes ? [] : await intake.missing([...unanswered]);
  }
}

/**
 * Decodes a response, and removes the ids of its transactions from `requested`.
 * @throws WireError `unrequested-data`, and the errors of decodeTransactions.
 */
function* requestedIn(
  response: BodyOf<'transactions'>,
  requested: Set<Hash>,
  network: NetworkKinds,
): Generator<Transaction> {
  for (const transaction of decodeTransactions(response, network)) {
    const { id } = transaction;
    if (!requested.delete(id)) throw new WireError('unrequested-data', `entry ${id} was not requested`);
    yield transaction;
  }
}
