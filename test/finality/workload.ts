import type { SeededRandom } from '../support/seeded-random.js';
import type { Cluster } from './cluster.js';
import type { Recording } from './recording.js';
import type { Member } from './member.js';

/** Limits the load, to leave processor time for the nodes. */
const POST_INTERVAL_MS = 40;
/** A paused or slow node blocks only this many posts, and the other nodes get the rest. */
const MAX_OPEN_POSTS_PER_MEMBER = 4;
/** One turn in this many is a burst: a run of entries to one member, each sent as soon as the last is acknowledged. */
const TURNS_PER_BURST = 25;
const BURST_ENTRIES = 10;

/** The timestamp and salt fix the id, so a post can be repeated without creating a second entry. */
interface Post {
  readonly data: string;
  readonly timestamp: string;
  readonly salt: string;
  readonly sentTo: Set<Member>;
}

/**
 * Posts entries to random members and records each 202, without waiting for finality. A failed post is retried, usually
 * on another member.
 */
export class Workload {
  /** Number of posts sent so far, including retries. A burst counts once, so the number grows at a steady rate. */
  attempts = 0;
  /** One element for each response other than 202. */
  readonly refusals: { readonly member: Member; readonly status: number }[] = [];
  readonly #failed: Post[] = [];
  readonly #open = new Map<Promise<void>, Member>();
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

  #postNext(): void {
    const busy = [...this.#open.values()];
    const available = this.cluster.members.filter(
      (member) => busy.filter((other) => other === member).length < MAX_OPEN_POSTS_PER_MEMBER,
    );
    if (available.length === 0) return;
    const member = this.random.pick(available);
    const length = this.random.below(TURNS_PER_BURST) === 0 ? BURST_ENTRIES : 1;
    this.attempts += 1;
    const sending = this.#sendInOrder(length, member).finally(() => {
      this.#open.delete(sending);
    });
    this.#open.set(sending, member);
  }

  #newPost(): Post {
    const data = `entry ${this.recording.posted.length}`;
    this.recording.posted.push(data);
    const salt = Buffer.from(this.random.bytes(8)).toString('hex');
    return { data, timestamp: new Date().toISOString(), salt, sentTo: new Set() };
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
  async #send({ sentTo, ...fields }: Post, member: Member): Promise<boolean> {
    sentTo.add(member);
    const reply = await member.request('/blocks', { method: 'POST', body: JSON.stringify(fields) });
    if (reply?.status !== 202) {
      if (reply !== undefined) this.refusals.push({ member, status: reply.status });
      return false;
    }
    const { id } = JSON.parse(reply.body.toString()) as { id: string };
    this.recording.acknowledged.push({
      node: member.name,
      id,
      data: fields.data,
      postedBefore: this.recording.posted.length,
      wasSentElsewhere: sentTo.size > 1,
    });
    return true;
  }
}
