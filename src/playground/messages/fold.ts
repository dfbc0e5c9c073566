// Folds the messages that would bury the story, for the page and for the command.
//
// Two things fold: the routine of a new connection, and a burst of new entries. Whatever tells the reader something
// stays an arrow: a ban, a refusal, the end of a session that was in use, and a query whose response carries something.
import type { Link } from '../../client/lab/links.js';
import { timeOf, type Arrow } from './conversation.js';

/** The reason in the goodbye of two nodes that have dialled each other. They keep their other session. */
const DUPLICATE_REASON = 'duplicate session';
/** Connections that begin within this time of each other share a fold. */
const CONNECTIONS_GAP_MS = 2_000;
/** After this much silence in its fold, a session's queries no longer belong to its opening. */
const OPENING_GAP_MS = 10_000;
const BURST_GAP_MS = 500;
/** Three nodes need up to four messages for an entry, so two entries still show as arrows. */
const MIN_BURST = 9;
const QUIET_MS = 1_000;
const MAX_HELD_MS = 4_000;

export interface Fold<A extends Arrow = Arrow> {
  readonly topic: 'connection' | 'entries';
  readonly id: string;
  /** At least two, oldest first. Other messages may have passed between them. */
  readonly arrows: readonly A[];
}

export type Row<A extends Arrow = Arrow> = A | Fold<A>;

export function isFold<A extends Arrow>(row: Row<A>): row is Fold<A> {
  return 'topic' in row;
}

/** Returns the rows in order. A fold takes the place of its first message. */
export function fold<A extends Arrow>(arrows: readonly A[]): Row<A>[] {
  const folds = new Map<A, Fold<A>>();
  const add = (topic: Fold['topic'], group: readonly A[]): void => {
    const [first, second] = group;
    if (first === undefined || second === undefined) return;
    const folded = { topic, id: `fold-${first.id}`, arrows: group };
    for (const arrow of group) folds.set(arrow, folded);
  };
  for (const group of connectionsOf(arrows)) add('connection', group);
  for (const group of burstsOf(arrows)) add('entries', group);
  return [...new Set(arrows.map((arrow) => folds.get(arrow) ?? arrow))];
}

/** Folds for a terminal, which cannot change a printed line. It holds rows back while their fold may still grow. */
export class LiveFolder<A extends Arrow> {
  #held: A[] = [];
  #heldSinceMs = 0;
  #grownAtMs = -Infinity;

  /** Returns the rows that are ready. Call it also when there are no new messages. */
  add(arrows: readonly A[], nowMs: number): Row<A>[] {
    if (this.#held.length === 0) this.#heldSinceMs = nowMs;
    this.#held = [...this.#held, ...arrows];
    if (arrows.some(isGreeting) || fold(arrows).some(isFold)) this.#grownAtMs = nowMs;
    const mayGrow = nowMs - this.#grownAtMs < QUIET_MS && nowMs - this.#heldSinceMs < MAX_HELD_MS;
    return mayGrow ? [] : this.flush();
  }

  flush(): Row<A>[] {
    return fold(this.#held.splice(0));
  }
}

function isGreeting({ kind }: Arrow): boolean {
  return kind === 'hello' || kind === 'proof';
}

function isDuplicateGoodbye({ kind, facts }: Arrow): boolean {
  return kind === 'goodbye' && facts.text === DUPLICATE_REASON;
}

function connectionsOf<A extends Arrow>(arrows: readonly A[]): A[][] {
  const duplicates = new Set(arrows.filter(isDuplicateGoodbye).map(({ session }) => session));
  const responses = new Map(arrows.filter(({ role }) => role === 'response').map((arrow) => [arrow.exchange, arrow]));
  const isEmptyQuery = ({ kind, exchange }: A): boolean => {
    const response = responses.get(exchange);
    // Every new session asks for the mempool, but only a node that is behind asks for headers.
    if (response === undefined) return kind === 'getMempool';
    return (response.kind === 'mempool' || response.kind === 'headers') && response.facts.count === 0;
  };
  const groups: A[][] = [];
  const bySession = new Map<string, A[]>();
  let current: A[] | undefined;
  for (const arrow of arrows) {
    const own = ifRecent(bySession.get(arrow.session), arrow, OPENING_GAP_MS);
    const isDuplicateEnd = isDuplicateGoodbye(arrow) || (arrow.kind === 'closed' && duplicates.has(arrow.session));
    if (isGreeting(arrow) || isDuplicateEnd) {
      const group = own ?? ifRecent(current, arrow, CONNECTIONS_GAP_MS) ?? [];
      if (group.length === 0) groups.push((current = group));
      group.push(arrow);
      bySession.set(arrow.session, group);
    } else if (isEmptyQuery(arrow)) own?.push(arrow);
    // A reconnection must appear below the end of the session that it replaces.
    else if (arrow.kind === 'goodbye' || arrow.kind === 'closed') current = undefined;
  }
  return groups;
}

/** Each new block divides a burst, so that the entries appear between the blocks. */
function burstsOf<A extends Arrow>(arrows: readonly A[]): A[][] {
  const bursts: A[][] = [];
  const heights = new Set<number | undefined>();
  const blocksBefore = new Map<A, number>();
  for (const arrow of arrows) {
    if (arrow.kind === 'newBlock' || arrow.kind === 'newCompactBlock') heights.add(arrow.facts.height);
    if (arrow.kind !== 'newTransactions') continue;
    blocksBefore.set(arrow, heights.size);
    const burst = ifRecent(bursts.at(-1), arrow, BURST_GAP_MS);
    if (burst === undefined) bursts.push([arrow]);
    else burst.push(arrow);
  }
  return bursts
    .filter((burst) => burst.length >= MIN_BURST)
    .flatMap((burst) => groupsOf(burst, (arrow) => blocksBefore.get(arrow)));
}

function ifRecent<A extends Arrow>(group: A[] | undefined, next: A, gapMs: number): A[] | undefined {
  const last = group?.at(-1);
  return last !== undefined && timeOf(next) - timeOf(last) <= gapMs ? group : undefined;
}

function groupsOf<A>(arrows: readonly A[], keyOf: (arrow: A) => unknown): A[][] {
  const groups = new Map<unknown, A[]>();
  for (const arrow of arrows) {
    const group = groups.get(keyOf(arrow)) ?? [];
    groups.set(keyOf(arrow), group);
    group.push(arrow);
  }
  return [...groups.values()];
}

/** Returns the two nodes of each session that has opened in this fold, and was not closed as a duplicate. */
export function linksOf({ arrows }: Fold): Link[] {
  return groupsOf(arrows, ({ session }) => session).flatMap((session) => {
    const [first] = session;
    const proofs = session.filter(({ kind }) => kind === 'proof');
    const hasOpened = proofs.length === 2 || session.some(({ kind }) => kind === 'getMempool');
    return first !== undefined && hasOpened && !session.some(isDuplicateGoodbye) ? [[first.from, first.to]] : [];
  });
}
