import { setImmediate } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import { walletNamer } from '../../../client/payments/wallets.js';
import { EventFeed } from '../../../node/api/events/event-feed.js';
import type { Clock } from '../../../node/base/common/time/clock.js';
import { CLOCK, NODE_CONFIG } from '../../../node/base/common/injection-keys.js';
import { Slice } from '../../../node/base/common/time/turns.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import { decodeMessage, WireError, type Body } from '../../../node/core/peers/protocol/messages.js';
import { KINDS } from '../kinds.js';
import { cut, factsOf, fieldsOf, subjectsOf, type Knowledge } from './describe.js';
import type { MessagesQuery, RecordedMessage, RecordedMessages } from './message-schemas.js';
import { Recorder, type Recorded, type Side } from './recorder.js';

type Head = Pick<RecordedMessage, 'kind' | 'role' | 'exchange'>;

const OTHER = { dialler: 'acceptor', acceptor: 'dialler' } as const;
/** Each name costs the derivation of a key. */
const MAX_NAMED_PEERS = 100;

/** Selects and decodes recorded messages. */
@Injectable()
export class MessagesService {
  readonly #nodeId: string;
  readonly #startedMs: number;
  /** Every reader needs the head of every record, so it is decoded once. */
  readonly #heads = new WeakMap<Recorded, Head>();
  /** Whether a reader that waits for a `messages` event also wants one for a routine message. */
  #isRoutineAwaited = false;

  constructor(
    @Inject(NODE_CONFIG) { node }: NodeConfig,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly recorder: Recorder,
    private readonly chain: ChainService,
    private readonly feed: EventFeed,
  ) {
    this.#nodeId = node.nodeId;
    this.#startedMs = clock.nowMs();
  }

  async read(query: MessagesQuery): Promise<RecordedMessages> {
    const { run, dropped, records } = this.recorder;
    if (query.notify === 'true') {
      this.#isRoutineAwaited ||= query.routine !== 'false' || query.kind !== undefined;
      this.#notifyOfNext();
    }
    const after = query.after?.startsWith(`${run}-`) ? Number(query.after.slice(run.length + 1)) || 0 : 0;
    const fresh = records.slice(Math.max(0, after - dropped));
    const candidates = query.about === undefined ? fresh : await this.#about(query.about, fresh, records);
    const matches = await collect(candidates, (record) => (this.#isWanted(record, query) ? record : undefined));
    const entries = matches.filter((record) => this.#headOf(record).kind === 'newTransactions');
    const excess = new Set(entries.slice(0, -(query.entryLimit ?? query.limit)));
    const newest = matches.filter((record) => !excess.has(record)).slice(-query.limit);
    const knowledge = this.#knowledgeOf(records);
    return {
      nodeId: this.#nodeId,
      cursor: `${run}-${dropped + records.length}`,
      startedMs: this.#startedMs,
      nowMs: this.clock.nowMs(),
      skipped: Math.max(0, dropped - after) + matches.length - newest.length,
      messages: await collect(newest, (record) => this.#describe(record, knowledge)),
    };
  }

  /** Pings cause no event if every reader has declined them, so that an idle page has nothing to fetch. */
  #notifyOfNext(): void {
    this.recorder.onNext((record) => {
      if (!this.#isRoutineAwaited && this.#isRoutine(record)) return this.#notifyOfNext();
      this.#isRoutineAwaited = false;
      this.feed.emit({ type: 'messages' });
    });
  }

  #isRoutine(record: Recorded): boolean {
    // A banned node keeps dialling, which would bury the reason for its ban.
    return KINDS[this.#headOf(record).kind].isRoutine === true || record.session.state === 'refused';
  }

  #isWanted(record: Recorded, query: MessagesQuery): boolean {
    if (query.peer !== undefined && record.session.peer !== query.peer) return false;
    return query.kind?.includes(this.#headOf(record).kind) ?? (query.routine === 'true' || !this.#isRoutine(record));
  }

  /** Returns the new records about a block or an entry, and the other halves of their exchanges. */
  async #about(about: string, fresh: readonly Recorded[], all: readonly Recorded[]): Promise<Recorded[]> {
    // A compact block names its entries only by short ids, so follow the blocks in which this node has the entry.
    const starts = [about];
    if (about.length === 64) this.chain.entries.find(about, ({ hash }) => (starts.push(hash), false));
    const exchanges = await collect(fresh, (record) => this.#headOf(record).exchange ?? undefined);
    const [isFresh, isCurrent] = [new Set(fresh), new Set(exchanges)];
    const related = await collect(all, (record) =>
      isFresh.has(record) || isCurrent.has(this.#headOf(record).exchange ?? '') ? record : undefined,
    );
    const mentions = await collect(related, (record) => {
      const { body } = decode(record);
      const isMentioned = body && subjectsOf(body).some((hash) => starts.some((start) => hash.startsWith(start)));
      return isMentioned ? (this.#headOf(record).exchange ?? record) : undefined;
    });
    const wanted = new Set(mentions);
    return related.filter((record) => wanted.has(this.#headOf(record).exchange ?? record));
  }

  #headOf(record: Recorded): Head {
    const known = this.#heads.get(record);
    if (known !== undefined) return known;
    const { id, inReplyTo, body } = decode(record);
    const kind = typeof record.content === 'string' ? 'closed' : (body?.$case ?? 'unknown');
    const sender = senderOf(record);
    const exchangeOf = (requester: Side, number: number): string => `${record.session.id}-${requester}-${number}`;
    let head: Head = { kind, role: 'notification', exchange: null };
    if (inReplyTo !== 0) head = { kind, role: 'response', exchange: exchangeOf(OTHER[sender], inReplyTo) };
    else if (id !== 0) head = { kind, role: 'request', exchange: exchangeOf(sender, id) };
    this.#heads.set(record, head);
    return head;
  }

  #knowledgeOf(records: readonly Recorded[]): Knowledge {
    let nameOf: Knowledge['walletNameOf'] | undefined;
    const peers = (): string[] => [...new Set(records.map(({ session }) => session.peer))].slice(-MAX_NAMED_PEERS);
    return {
      heightOf: (hash) => this.chain.node(hash)?.height,
      walletNameOf: (key) => (nameOf ??= walletNamer([this.#nodeId, ...peers()]))(key),
    };
  }

  #describe(record: Recorded, knowledge: Knowledge): RecordedMessage {
    const { session, atMs, isSent, index, content } = record;
    const [from, to] = isSent ? [this.#nodeId, session.peer] : [session.peer, this.#nodeId];
    const common = {
      session: session.id,
      from,
      to,
      end: isSent ? 'sent' : 'received',
      atMs,
      ...this.#headOf(record),
    } as const;
    if (typeof content === 'string') {
      return { id: `${session.id}-closed`, ...common, bytes: 0, facts: {}, fields: { reason: cut(content) } };
    }
    const { id, inReplyTo, body } = decode(record);
    return {
      id: `${session.id}-${senderOf(record)}.${index}`,
      ...common,
      bytes: content.length,
      facts: body === undefined ? {} : factsOf(body, knowledge),
      fields: fieldsOf({ id: id || undefined, inReplyTo: inReplyTo || undefined, ...body?.value }),
    };
  }
}

function senderOf({ isSent, session }: Recorded): Side {
  return isSent ? session.ownSide : OTHER[session.ownSide];
}

/** The end of a session, and bytes that are no message, have no body. */
function decode({ content }: Recorded): { id: number; inReplyTo: number; body?: Body | undefined } {
  try {
    if (typeof content !== 'string') return decodeMessage(content);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
  }
  return { id: 0, inReplyTo: 0 };
}

/** Maps the records and drops undefined results. It works in time slices, so that the node's own work goes on. */
async function collect<T>(records: readonly Recorded[], convert: (record: Recorded) => T | undefined): Promise<T[]> {
  const results: T[] = [];
  const slice = new Slice();
  for (const record of records) {
    if (slice.isOver) {
      await setImmediate();
      slice.restart();
    }
    const result = convert(record);
    if (result !== undefined) results.push(result);
  }
  return results;
}
