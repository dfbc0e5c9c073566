import type { SeededRandom } from '../support/seeded-random.js';
import type { Cluster } from './cluster.js';
import type { Recording } from './recording.js';
import type { Member } from './member.js';

/** Limits the load, to leave processor time for the nodes. */
const POST_INTERVAL_MS = 40;
/** A paused or slow node blocks only this many posts, and the other nodes get the rest. */
const MAX_OPEN_POSTS_PER_MEMBER = 4;

/** The timestamp and salt fix the id, so a post can be repeated without creating a second entry. */
interface Post {
  readonly data: string;
  readonly timestamp: string;
  readonly salt: string;
}

/** Posts entries to random members and records each 202. A failed post is retried, usually on another member. */
export class Workload {
  /** Number of posts sent so far, including retries. */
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
    const sending = this.#send(this.#failed.shift() ?? this.#newPost(), member).finally(() => {
      this.#open.delete(sending);
    });
    this.#open.set(sending, member);
  }

  #newPost(): Post {
    const data = `entry ${this.recording.posted.length}`;
    this.recording.posted.push(data);
    return { data, timestamp: new Date().toISOString(), salt: Buffer.from(this.random.bytes(8)).toString('hex') };
  }

  async #send(post: Post, member: Member): Promise<void> {
    this.attempts += 1;
    const reply = await member.request('/blocks', { method: 'POST', body: JSON.stringify(post) });
    if (reply?.status === 202) {
      const { id } = JSON.parse(reply.body.toString()) as { id: string };
      this.recording.acknowledged.push({ node: member.name, id, data: post.data });
      return;
    }
    if (reply !== undefined) this.refusals.push({ member, status: reply.status });
    this.#failed.push(post);
  }
}
