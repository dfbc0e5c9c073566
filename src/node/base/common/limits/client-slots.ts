export interface SlotLimits {
  readonly total: number;
  /** Limit for each remote client. */
  readonly perClient: number;
  /** Limit for the local machine. It is separate from `perClient` because a local proxy may represent many clients. */
  readonly local: number;
  /** Limit for all remote clients together. */
  readonly remote: number;
}

/**
 * A limited pool of slots for resources, such as connections, that the node allocates for clients. A resource that
 * occupies a slot is called a holder. When a limit is reached, a new holder may evict one that is only waiting for its
 * client to act. The evicted holder is chosen from the client with the most slots. A client therefore cannot lock
 * others out merely by occupying slots.
 */
export class Slots<Holder> {
  /**
   * The client of each holder, oldest holder first. The client comes from clientOf(), which returns undefined for the
   * local machine.
   */
  readonly #clients = new Map<Holder, string | undefined>();
  readonly #counts = new Map<string | undefined, number>();
  #evicted = 0;
  #refused = 0;

  /**
   * @param waiting returns a holder's eviction rank, which is positive if the holder is only waiting for its client to
   * act. The holder with the highest rank is evicted first, and one with rank 0 is never evicted.
   * @param evict terminates a holder that has lost its slot.
   */
  constructor(
    readonly limits: SlotLimits,
    private readonly waiting: (holder: Holder) => number = () => 0,
    private readonly evict: (holder: Holder) => void = () => {},
  ) {}

  get size(): number {
    return this.#clients.size;
  }

  /** The current holders, oldest first. */
  get holders(): Iterable<Holder> {
    return this.#clients.keys();
  }

  holdersOf(client: string | undefined): Holder[] {
    return Array.from(this.#clients.keys()).filter((holder) => this.#clients.get(holder) === client);
  }

  get evicted(): number {
    return this.#evicted;
  }

  /** Total number of requests refused for lack of a slot. */
  get refused(): number {
    return this.#refused;
  }

  countOf(client: string | undefined): number {
    return this.#counts.get(client) ?? 0;
  }

  /** Reports whether this client can get a slot without an eviction. */
  hasFree(client: string | undefined): boolean {
    return this.#rivalsOf(client) === undefined;
  }

  /**
   * Acquires a slot, evicting another holder if necessary.
   * @returns whether a slot was acquired.
   */
  take(client: string | undefined, holder: Holder): boolean {
    const isRival = this.#rivalsOf(client);
    if (isRival !== undefined && !this.#evictOne(isRival)) {
      this.#refused += 1;
      return false;
    }
    this.#clients.set(holder, client);
    this.#counts.set(client, this.countOf(client) + 1);
    return true;
  }

  /**
   * Releases the holder's slot.
   * @returns whether the holder had a slot.
   */
  leave(holder: Holder): boolean {
    if (!this.#clients.has(holder)) return false;
    const client = this.#clients.get(holder);
    this.#clients.delete(holder);
    const left = this.countOf(client) - 1;
    if (left > 0) this.#counts.set(client, left);
    else this.#counts.delete(client);
    return true;
  }

  end(holder: Holder): void {
    if (!this.leave(holder)) return;
    this.#evicted += 1;
    this.evict(holder);
  }

  /**
   * Returns undefined if a slot is free for `client`. Otherwise returns a predicate that tests whether evicting a
   * holder of a given client would free such a slot.
   */
  #rivalsOf(client: string | undefined): ((rival: string | undefined) => boolean) | undefined {
    const { total, perClient, local, remote } = this.limits;
    const isLocal = client === undefined;
    if (this.countOf(client) >= (isLocal ? local : perClient)) return (rival) => rival === client;
    if (!isLocal && this.size - this.countOf(undefined) >= remote) return (rival) => rival !== undefined;
    return this.size >= total ? () => true : undefined;
  }

  #evictOne(isRival: (client: string | undefined) => boolean): boolean {
    let victim: { holder: Holder; slots: number; waiting: number } | undefined;
    for (const [holder, client] of this.#clients) {
      if (!isRival(client)) continue;
      const slots = this.countOf(client);
      if (victim !== undefined && slots < victim.slots) continue;
      const waiting = this.waiting(holder);
      if (waiting === 0) continue;
      if (victim === undefined || slots > victim.slots || waiting > victim.waiting) {
        victim = { holder, slots, waiting };
      }
    }
    if (victim === undefined) return false;
    this.end(victim.holder);
    return true;
  }
}
