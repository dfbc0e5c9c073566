import type { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import type { Cluster } from './cluster.js';
import type { Recording } from './recording.js';
import type { Member } from './member.js';
import { sendPost, type Post } from './send-post.js';

/** Limits the load, to leave processor time for the nodes. */
const POST_INTERVAL_MS = 40;
/** A paused or slow node blocks only this many posts, and the other nodes get the rest. */
const MAX_OPEN_POSTS_PER_MEMBER = 4;
/** One turn in this many is a burst: a run of posts to one member, each sent as soon as the last is acknowledged. */
const TURNS_PER_BURST = 25;
const BURST_POSTS = 10;
/** One new post in this many is a list. */
const POSTS_PER_LIST = 5;
const LIST_ENTRIES = 4;
/** One turn in this many waits for finality, so that kills hit posts that are accepted but not yet answered. */
const TURNS_PER_WAIT = 3;
const WAIT_QUERY = '?wait=final&timeoutMs=1000';

/**
 * Posts entries and lists to random members. A failed post is retried, usually on another member, unless it waited for
 * finality. A retry would complete a partly stored list, and leave open which node accepted an entry.
 */
export class Workload {
  /** Number of posts sent so far, including retries. A burst counts once, so the number grows at a steady rate. */
  attempts = 0;
  /** One element for each response other than 200 and 202. */
  readonly refusals: { readonly member: Member; readonly status: number }[] = [];
  readonly #failed: Post[] = [];
  readonly #open = new Map<Promise<void>, Member>();
  /** Each member has at most one waiting post, so that an outage does not slow down the other posts. */
  readonly #waitingOn = new Set<Member>();
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly recording: Recording,
    private readonly random: SeededRandom,
  ) {}

  start(): void {
    this.#timer = setInterval(() => this.#postNext(), POST_INTERVAL_MS);
  }

  /** Stops posting, and resolves when no post is in flight. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#open.keys());
  }

  hasOpenPostTo(member: Member): boolean {
    return [...this.#open.values()].includes(member);
  }

  /** Posts something new without retrying it, and reports whether the member acknowledged it. */
  postOnce(member: Member): Promise<boolean> {
    return this.#send(this.#newPost(), member);
  }

  #postNext(): void {
    const busy = [...this.#open.values()];
    const available = this.cluster.members.filter(
      (member) => busy.filter((other) => other === member).length < MAX_OPEN_POSTS_PER_MEMBER,
    );
    if (available.length === 0) return;
    const member = this.random.pick(available);
    this.attempts += 1;
    const sending = this.#takeTurn(member).finally(() => {
      this.#open.delete(sending);
    });
    this.#open.set(sending, member);
  }

  #takeTurn(member: Member): Promise<void> {
    if (this.random.below(TURNS_PER_BURST) === 0) return this.#sendInOrder(BURST_POSTS, member);
    if (this.random.below(TURNS_PER_WAIT) === 0 && !this.#waitingOn.has(member)) return this.#sendAndWait(member);
    return this.#sendInOrder(1, member);
  }

  #newPost(): Post {
    const isList = this.random.below(POSTS_PER_LIST) === 0;
    const data = isList ? Array.from({ length: LIST_ENTRIES }, () => this.#newText()) : this.#newText();
    const salt = Buffer.from(this.random.bytes(8)).toString('hex');
    return { data, timestamp: new Date().toISOString(), salt };
  }

  #newText(): string {
    const text = `entry ${this.recording.posted.length}`;
    this.recording.posted.push(text);
    return text;
  }

  async #sendAndWait(member: Member): Promise<void> {
    this.#waitingOn.add(member);
    await this.#send(this.#newPost(), member, WAIT_QUERY);
    this.#waitingOn.delete(member);
  }

  async #sendInOrder(length: number, member: Member): Promise<void> {
    for (let sent = 0; sent < length; sent++) {
      const post = this.#failed.shift() ?? this.#newPost();
      if (await this.#send(post, member)) continue;
      this.#failed.push(post);
      return;
    }
  }

  /** Reports whether the member acknowledged the post. */
  async #send(post: Post, member: Member, query?: string): Promise<boolean> {
    const outcome = await sendPost(member, this.recording, post, query);
    if (outcome.kind === 'refused') this.refusals.push({ member, status: outcome.reply.status });
    return outcome.kind === 'acknowledged';
  }
}
