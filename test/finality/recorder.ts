import type { ChainPage } from '../../src/node/core/chain/rest/chain-schemas.js';
import type { Members } from '../../src/log/node/members/members-schemas.js';
import { EventClient } from '../support/event-client.js';
import type { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import type { Cluster } from './cluster.js';
import type { Recording } from './recording.js';
import type { Member } from './member.js';

const POLL_INTERVAL_MS = 100;
/** Each poll queries one of this many most recently acknowledged entries. */
const RECENT_ENTRIES = 60;

interface EntryStatus {
  readonly final: boolean | null;
  readonly block: { readonly index: number; readonly hash: string } | null;
}

/** Records what every member reports about finality: final blocks and entries, checkpoints, proofs and alarms. */
export class Recorder {
  readonly #observers = new Map<Member, Observer>();
  /** At most one poll per member is in flight, which gives a node's claims the order that FinalClaim describes. */
  readonly #polls = new Map<Member, Promise<void>>();
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly recording: Recording,
    private readonly random: SeededRandom,
  ) {}

  start(): void {
    this.#timer = setInterval(() => this.#pollIdleMembers(), POLL_INTERVAL_MS);
  }

  /** Polls every member once more, then closes the event streams. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#polls.values());
    this.#pollIdleMembers();
    await Promise.all(this.#polls.values());
    for (const observer of this.#observers.values()) observer.close();
  }

  #pollIdleMembers(): void {
    for (const member of this.cluster.members) {
      if (this.#polls.has(member)) continue;
      const observer = this.#observers.get(member) ?? new Observer(member, this.recording, this.random);
      this.#observers.set(member, observer);
      const poll = observer.poll().finally(() => this.#polls.delete(member));
      this.#polls.set(member, poll);
    }
  }
}

/** Watches one node, across its restarts. */
class Observer {
  #stream: EventClient | undefined;
  /** The lowest final block that has not been read since the stream opened. */
  #nextHeight = 0;
  #lastCheckpoint: string | undefined;

  constructor(
    private readonly member: Member,
    private readonly recording: Recording,
    private readonly random: SeededRandom,
  ) {}

  async poll(): Promise<void> {
    this.#recordEvents();
    await this.#recordStatus();
    if (this.#stream === undefined || this.#stream.isClosed) await this.#reconnect();
    await this.#recordBlocks();
    await this.#recordCheckpoint();
    await this.#recordRecentEntry();
  }

  close(): void {
    this.#recordEvents();
    this.#stream?.close();
  }

  async #reconnect(): Promise<void> {
    this.close();
    this.#stream = await EventClient.open(this.member.node.url).catch(() => undefined);
    // The node may have restarted, so read all of its final blocks again.
    this.#nextHeight = 0;
  }

  #recordEvents(): void {
    const node = this.member.name;
    for (const { data } of this.#stream?.events.splice(0) ?? []) {
      if (data.type === 'final') this.recording.finals.push({ node, source: 'event', ...data.block });
      if (data.type === 'alarm') this.#recordAlarm(data.text);
    }
  }

  async #recordStatus(): Promise<void> {
    const status = await this.member.getJson<Members>('/members');
    if (status === undefined) return;
    if (status.final !== null)
      this.recording.finals.push({ node: this.member.name, source: 'status', ...status.final });
    for (const text of status.alarms) this.#recordAlarm(text);
    for (const { name, evidence } of status.members) if (evidence) this.#recordAlarm(`evidence against ${name}`);
  }

  #recordAlarm(text: string): void {
    this.recording.alarms.push({ node: this.member.name, text });
  }

  async #recordBlocks(): Promise<void> {
    const page = await this.member.getJson<ChainPage>(`/chain?from=${this.#nextHeight}&limit=200`);
    if (!page?.final) return;
    for (const { index, hash } of page.blocks) {
      if (index > page.final.height) break;
      this.recording.finals.push({ node: this.member.name, source: 'block', height: index, hash });
      this.#nextHeight = index + 1;
    }
  }

  async #recordCheckpoint(): Promise<void> {
    const note = await this.member.getText('/log/checkpoint');
    if (note === undefined || note === this.#lastCheckpoint) return;
    this.#lastCheckpoint = note;
    this.recording.checkpoints.push({ node: this.member.name, note });
  }

  async #recordRecentEntry(): Promise<void> {
    const recent = this.recording.acknowledged.slice(-RECENT_ENTRIES);
    if (recent.length === 0) return;
    const { id } = this.random.pick(recent);
    const node = this.member.name;
    const entry = await this.member.getJson<EntryStatus>(`/transactions/${id}`);
    if (entry?.final && entry.block !== null) {
      this.recording.finals.push({ node, source: 'entry', id, height: entry.block.index, hash: entry.block.hash });
    }
    // Requests a proof even if the entry is not final, so that a proof served too early is recorded.
    const text = await this.member.getText(`/transactions/${id}/proof?format=tlog`);
    if (text !== undefined) this.recording.proofs.push({ node, id, text });
  }
}
