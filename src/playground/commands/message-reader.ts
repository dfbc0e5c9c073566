// Reads the records of the lab's nodes, and returns each message once, when its fate is known.
//
// The two ends of a message are recorded at different times, and on a slow link seconds apart. A follower therefore
// holds a message back until the second record is there, or will not come. Each node is read on its own, so that a
// silent one does not hold up the others.
import { setTimeout as sleep } from 'node:timers/promises';
import type { RecordedMessage } from '../../client/answers.js';
import { ABSENT_MS } from '../../client/lab/lab-absence.js';
import { MAX } from '../../client/lab/lab-limits.js';
import type { InputOf } from '../../client/routes.js';
import type { NodeClient } from '../../cli/kit/ask/node-client.js';
import { count, printable } from '../../cli/kit/output/format.js';
import { conversationOf, timeOf, type Arrow } from '../messages/conversation.js';
import { absenceOf, namingNode, type Absence } from './lab-network.js';

export const MAX_LIMIT = 1_000;
/** The receiver's record of a message comes at most a few seconds after the sender's. */
const MAX_REMEMBERED = 20_000;
/** Delay and jitter, at both ends of a link, and some time for a busy node. */
const MAX_UNDERWAY_MS = 4 * MAX.delayMs + 2_000;
/** How long a reading waits for a node that was absent, in case it is back. */
const RETURN_MS = 100;
/** A refused dial is routine and hidden, and the two ends may disagree about whether it was refused. */
const HANDSHAKE: ReadonlySet<string> = new Set(['hello', 'proof', 'goodbye']);

type Query = Omit<NonNullable<InputOf<'GET /lab/messages'>['query']>, 'after'>;

export interface ReadArrow extends Arrow {
  /**
   * Set if a node of the lab has no record of receiving the message. It is `lost` if that node's record is complete,
   * and `unconfirmed` if the node is down or has restarted since.
   */
  readonly arrival?: 'underway' | 'lost' | 'unconfirmed';
}

export interface Reading {
  readonly arrows: readonly ReadArrow[];
  /** Sentences about what is missing. */
  readonly notes: readonly string[];
}

interface ReadNode {
  readonly name: string;
  readonly client: NodeClient | undefined;
  readonly absence?: Absence | undefined;
}

interface Source {
  name: string;
  readonly client: NodeClient | undefined;
  absence: Absence | undefined;
  cursor?: string;
  request?: Promise<void> | undefined;
  failure?: unknown;
  startedMs: number;
  /** The time of the latest reading on this node's clock. */
  nowMs?: number | undefined;
  /** Older messages may be missing because they were skipped. */
  completeSinceMs: number;
  /** The records of the messages that have not been returned. `MAX_UNDERWAY_MS` bounds it. */
  records: readonly RecordedMessage[];
  /** The sessions that this node has closed, among those of the held messages. */
  closed: Set<string>;
}

export class MessageReader {
  readonly #all: readonly Source[];
  /** The sources of the current reading. */
  #sources: readonly Source[] = [];
  readonly #returned = new Set<string>();
  /** When each held message was first read, by id. */
  #heldSinceMs = new Map<string, number>();
  #hasRead = false;
  readonly #notes: string[] = [];
  readonly #closed = new AbortController();

  /** @param query its `peer` selects the messages of one node, which may be in the lab or outside. */
  constructor(
    nodes: readonly ReadNode[],
    private readonly query: Query,
    private readonly isFollowing = false,
  ) {
    this.#all = nodes.map(({ name, client, absence }) => {
      if (absence !== undefined) this.#notes.push(noteOf(name, absence));
      return { name, client, absence, startedMs: 0, completeSinceMs: 0, records: [], closed: new Set() };
    });
  }

  /**
   * Returns what has happened since the previous call.
   * @param names the nodes to read, if the caller knows that the others are not running.
   * @throws CliError if no node has ever returned its record, or if all refuse.
   */
  async next(names?: readonly string[]): Promise<Reading> {
    this.#sources = this.#all.filter(({ name }) => names?.includes(name) ?? true);
    await Promise.all(this.#sources.map((source) => this.#poll(source)));
    this.#checkAnySource();
    const arrows = this.#withArrivals(conversationOf(this.#sources.map(({ records }) => records)));
    this.#hasRead = true;
    const held = arrows.filter((arrow) => this.isFollowing && this.#isIncomplete(arrow));
    this.#heldSinceMs = new Map(held.map(({ id }) => [id, this.#heldSinceMs.get(id) ?? Date.now()]));
    const heldSessions = new Set(held.map(({ session }) => session));
    for (const source of this.#sources) {
      source.records = source.records.filter(({ id }) => this.#heldSinceMs.has(id));
      source.closed = source.closed.intersection(heldSessions);
    }
    const ready = arrows.filter(({ id }) => !this.#heldSinceMs.has(id));
    for (const { id } of ready) this.#returned.add(id);
    for (const id of this.#returned) if (this.#returned.size > MAX_REMEMBERED) this.#returned.delete(id);
    return { arrows: ready.filter((arrow) => this.#isSelected(arrow)), notes: this.#notes.splice(0) };
  }

  /** Ends the requests that still wait for a silent node. */
  close(): void {
    this.#closed.abort();
  }

  async #poll(source: Source): Promise<void> {
    if (source.client === undefined || source.request !== undefined) return;
    source.request = this.#read(source, source.client).finally(() => (source.request = undefined));
    await (source.absence?.isSilent ? Promise.race([source.request, sleep(RETURN_MS)]) : source.request);
  }

  async #read(source: Source, client: NodeClient): Promise<void> {
    const { signal } = this.#closed;
    const { peer, limit } = this.query;
    const query = {
      ...this.query,
      peer: peer === source.name ? undefined : peer,
      after: source.cursor,
      limit: source.cursor === undefined ? limit : MAX_LIMIT,
    };
    try {
      const { body } = await client.ask('GET /lab/messages', { query }, { signal, timeoutMs: ABSENT_MS });
      const { nodeId, cursor, startedMs, nowMs, skipped, messages } = body;
      Object.assign(source, { name: nodeId, cursor, startedMs, nowMs, absence: undefined });
      source.records = [...source.records, ...messages.filter(({ id }) => !this.#returned.has(id))];
      for (const { kind, session } of messages) if (kind === 'closed') source.closed.add(session);
      if (skipped === 0) return;
      source.completeSinceMs = messages[0]?.atMs ?? Date.now();
      this.#notes.push(`skipped ${count(skipped)} of the messages of ${printable(nodeId)}`);
    } catch (error) {
      if (signal.aborted) return;
      const absence = absenceOf(error);
      if (source.absence === undefined) this.#notes.push(noteOf(source.name, absence));
      Object.assign(source, { absence, failure: namingNode(source.name, error) });
    }
  }

  #checkAnySource(): void {
    const isUseless = ({ absence, cursor }: Source): boolean =>
      absence !== undefined && (!absence.isSilent || cursor === undefined);
    if (this.#sources.length > 0 && this.#sources.every(isUseless)) throw this.#sources[0]?.failure;
  }

  #withArrivals(arrows: readonly Arrow[]): ReadArrow[] {
    const answered = new Set(arrows.flatMap(({ role, exchange }) => (role === 'response' ? exchange : [])));
    // A session delivers in order, so a message has arrived if a later one in the same direction has.
    const confirmed = new Set<string>();
    const marked = arrows.toReversed().map((arrow): ReadArrow => {
      const direction = `${arrow.session} ${arrow.from}`;
      const isAnswered = arrow.role === 'request' && answered.has(arrow.exchange);
      if (arrow.receivedMs !== undefined || isAnswered) confirmed.add(direction);
      const arrival = confirmed.has(direction) ? undefined : this.#arrivalOf(arrow);
      return arrival === undefined ? arrow : { ...arrow, arrival };
    });
    return marked.toReversed();
  }

  #arrivalOf(arrow: Arrow): ReadArrow['arrival'] {
    const receiver = this.#sourceOf(arrow.to);
    const sentMs = timeOf(arrow);
    if (receiver === undefined || arrow.kind === 'closed') return undefined;
    if (HANDSHAKE.has(arrow.kind) && !this.query.routine) return undefined;
    if (receiver.absence !== undefined) return receiver.absence.isSilent ? 'unconfirmed' : undefined;
    if (sentMs < receiver.startedMs) return 'unconfirmed';
    if (sentMs <= receiver.completeSinceMs) return undefined;
    return receiver.closed.has(arrow.session) || this.#ageMsOf(arrow) > MAX_UNDERWAY_MS ? 'lost' : 'underway';
  }

  /** The sender's clock may differ from ours, so the time of sending is compared with ours only as a last resort. */
  #ageMsOf(arrow: Arrow): number {
    if (this.#hasRead) return Date.now() - (this.#heldSinceMs.get(arrow.id) ?? Date.now());
    return (this.#sourceOf(arrow.from)?.nowMs ?? Date.now()) - timeOf(arrow);
  }

  #isIncomplete(arrow: ReadArrow): boolean {
    const { id, kind, from, to, arrival, sentMs, receivedMs } = arrow;
    if (arrival !== undefined) return arrival === 'underway';
    if (kind === 'closed' || this.#heldSinceMs.has(id) || (sentMs !== undefined && receivedMs !== undefined))
      return false;
    // The nodes are read at slightly different times, so the next reading may bring the other record.
    const other = this.#sourceOf(sentMs === undefined ? from : to);
    if (other === undefined || other.absence !== undefined) return false;
    return timeOf(arrow) > Math.max(other.startedMs, other.completeSinceMs);
  }

  /** The other nodes' records complete those of the selected node, and replace them only if it has none. */
  #isSelected({ kind, from, to, sentMs, receivedMs }: Arrow): boolean {
    const { peer } = this.query;
    const selected = peer === undefined ? undefined : this.#sourceOf(peer);
    if (selected === undefined || selected.absence !== undefined) return true;
    if (kind === 'closed') return (sentMs ?? 0) >= selected.startedMs;
    return (from === peer && sentMs !== undefined) || (to === peer && receivedMs !== undefined);
  }

  #sourceOf(nodeId: string): Source | undefined {
    return this.#sources.find(({ name }) => name === nodeId);
  }
}

export function noteOf(name: string, { isSilent, reason }: Absence): string {
  if (isSilent) return `${printable(name)} does not respond, so its own record is missing`;
  return `the record of ${printable(name)} is missing: ${reason}`;
}
