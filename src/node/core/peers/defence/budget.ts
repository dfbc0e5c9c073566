import type { Clock } from '../../../base/common/time/clock.js';
import type { Rate } from '../../../base/common/limits/token-bucket.js';
import { clientOf } from '../../../base/config/client-address.js';

const MIB = 1024 * 1024;

/**
 * Limits on the load that peers may cause, measured in bytes. They are high enough for a node that gets 4,000 posted
 * entries a second and also receives each of them from a peer, and for a node that receives ten duplicate full blocks a
 * second.
 */
const BUDGETS = {
  session: { perSecond: 16 * MIB, burst: 16 * MIB },
  host: { perSecond: 16 * MIB, burst: 32 * MIB },
  all: { perSecond: 24 * MIB, burst: 48 * MIB },
} as const satisfies Readonly<Record<string, Rate>>;

/**
 * Byte equivalents of other work: handling any message, decoding and hashing an entry, and one millisecond of
 * processing.
 */
const BYTES_PER_MESSAGE = 4 * 1024;
const BYTES_PER_ENTRY = 1024;
const BYTES_PER_MS = 32 * 1024;
/**
 * Our responses to a peer are delayed once this fraction of a budget is used. Responses alone therefore never exhaust
 * the budget. That matters because the node stops reading a peer's messages when its budget is exhausted.
 */
const SHARE_OF_ANSWERS = 1 / 4;
/**
 * A session that owes at most this much never has to wait, even if other sessions have exhausted the budgets that it
 * shares with them.
 */
const RESERVED_BYTES = 256 * 1024;
/**
 * The node stops reading from a peer that has this many requests queued. An honest node has at most two open requests
 * for blocks, one for headers and one for entries.
 */
const MAX_WAITING = 8;
/** Requests expire after this long. Peers retry elsewhere after two seconds, so a later response would be useless. */
const MAX_WAIT_MS = 4_000;
/** A peer with this much unread data gets no further responses until it reads. */
const MAX_UNSENT_BYTES = 4 * MIB;
/** Poll interval while any peer is waiting. */
const POLL_MS = 10;
/**
 * A response of at least this cost is followed by a pause. A REST request needs several event-loop iterations, and
 * would otherwise wait for one such response in each. The pause is no longer than a session needs to repay that cost.
 */
const COSTLY = { bytes: MIB / 3, pauseMs: 20 } as const;

/** Returns the cost of a message with this many bytes and entries. */
export function costOf(bytes: number, entries = 0): number {
  return bytes + entries * BYTES_PER_ENTRY;
}

/** The members of Session that a budget uses. */
export interface PayingSession {
  readonly isClosed: boolean;
  readonly remoteHost: string;
  /** Bytes queued until the peer reads them. */
  readonly queuedBytes: number;
  /** Stops reading until each `hold` is matched by a `release`. HTTP/2 flow control then stops the sender. */
  hold(): void;
  release(): void;
}

/** A response and its size in bytes. */
export interface Serving<T> {
  readonly answer: T;
  readonly bytes: number;
}

/** Accumulated cost, which is repaid at a fixed rate. */
class Debt {
  owed = 0;
  /** Number of sessions that are waiting for this debt to shrink. */
  waiting = 0;

  constructor(readonly rate: Rate) {}

  isOver(share: number): boolean {
    return this.owed > this.rate.burst * share;
  }

  /** Each waiting session's share of the repayment rate. */
  get perSecondEach(): number {
    return this.rate.perSecond / Math.max(1, this.waiting);
  }

  repay(bytes: number): void {
    this.owed = Math.max(0, this.owed - bytes);
  }
}

interface Request {
  readonly sinceMs: number;
  /**
   * Generates the response, or the fallback if `isInTime` is false.
   * @returns the size of the response in bytes.
   */
  answer(isInTime: boolean): number;
}

/**
 * The budget of one peer. The peer is charged for its messages and for our responses, and refunded for data that was
 * new and valid. Responses wait until the budget covers them. If the peer exceeds its budget, the node stops reading
 * from it until the debt is repaid.
 */
export class PeerBudget {
  readonly requests: Request[] = [];
  readonly own = new Debt(BUDGETS.session);
  isWaiting = false;
  isEnded = false;
  readonly #debts: readonly Debt[];
  #isHeld = false;

  /**
   * @param shared two debts that this peer shares with others: the debt of its host, and the total debt of all peers.
   * @param changed a callback that re-evaluates the budgets of all peers.
   */
  constructor(
    readonly session: PayingSession,
    readonly shared: readonly Debt[],
    private readonly clock: Clock,
    private readonly changed: () => void,
  ) {
    this.#debts = [this.own, ...shared];
  }

  /** Charges the peer for a received message. */
  received(bytes: number): void {
    this.charge(Math.max(bytes, BYTES_PER_MESSAGE));
  }

  /** Charges the peer for work. If the work turns out to be useful, `refund` returns the cost. */
  charge(cost: number): void {
    for (const debt of this.#debts) debt.owed += cost;
    // `changed` re-evaluates the budgets of all peers, so call it only if this peer may now have to wait.
    if (!this.#isHeld && this.mustWait()) this.changed();
  }

  /** Refunds the cost of work that turned out to be useful. */
  refund(cost: number): void {
    for (const debt of this.#debts) debt.repay(cost);
  }

  /**
   * Responds to a request as soon as the budget allows, which may be immediately.
   * @param late returns the response for a request that waited too long, or undefined for no response.
   * @throws the error of `make`.
   */
  answer<T>(make: () => Serving<T>, late: () => T | undefined): Promise<T | undefined> {
    const { promise, resolve, reject } = Promise.withResolvers<T | undefined>();
    const answer = (isInTime: boolean): number => {
      try {
        const { answer: made, bytes } = isInTime ? make() : { answer: late(), bytes: 0 };
        resolve(made);
        return bytes;
      } catch (error) {
        reject(error);
        return 0;
      }
    };
    this.requests.push({ sinceMs: this.clock.monotonicMs(), answer });
    this.changed();
    return promise;
  }

  /**
   * Reports whether the peer's debt is too high.
   * @param share the fraction of the budget that the peer may use.
   */
  mustWait(share = 1): boolean {
    return this.own.isOver(share) || (this.own.owed > RESERVED_BYTES && this.shared.some((debt) => debt.isOver(share)));
  }

  get mayBeAnswered(): boolean {
    return this.requests.length > 0 && this.session.queuedBytes < MAX_UNSENT_BYTES && !this.mustWait(SHARE_OF_ANSWERS);
  }

  /** Repays the debt for the elapsed time, then pauses or resumes reading from the peer. */
  advance(seconds: number): void {
    const perSecond = Math.min(...this.#debts.map((debt) => debt.perSecondEach));
    this.own.repay(perSecond * seconds);
    const isGone = this.isEnded || this.session.isClosed;
    const isWaiting = !isGone && this.mustWait(this.requests.length > 0 ? SHARE_OF_ANSWERS : 1);
    if (isWaiting !== this.isWaiting) for (const debt of this.shared) debt.waiting += isWaiting ? 1 : -1;
    this.isWaiting = isWaiting;
    const isHeld = !isGone && (this.mustWait() || this.requests.length >= MAX_WAITING);
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    if (isHeld) this.session.hold();
    else this.session.release();
  }
}

/**
 * Enforces the budgets of each session, each remote host and all peers together. When demand exceeds them, each peer
 * gets a fair share. One response is generated per event-loop iteration, for the peer with the smallest debt. Among
 * equal debts, the oldest request comes first.
 */
export class PeerBudgets {
  readonly #all = new Debt(BUDGETS.all);
  /** The debts of remote hosts. Local peers are limited only per session and by the overall budget. */
  readonly #hosts = new Map<string, Debt>();
  readonly #budgets = new Set<PeerBudget>();
  #advancedAtMs: number;
  #isTimerSet = false;
  /** Whether a response has been generated in the current event-loop iteration, or before the current pause. */
  #hasAnswered = false;

  constructor(private readonly clock: Clock) {
    this.#advancedAtMs = clock.monotonicMs();
  }

  open(session: PayingSession): PeerBudget {
    const host = clientOf(session.remoteHost);
    let debt = host === undefined ? undefined : this.#hosts.get(host);
    if (host !== undefined && debt === undefined) this.#hosts.set(host, (debt = new Debt(BUDGETS.host)));
    const shared = debt === undefined ? [this.#all] : [debt, this.#all];
    const budget = new PeerBudget(session, shared, this.clock, () => this.#update());
    this.#budgets.add(budget);
    return budget;
  }

  close(budget: PeerBudget): void {
    budget.isEnded = true;
    for (const request of budget.requests.splice(0)) request.answer(false);
    this.#update();
  }

  #update(): void {
    this.#advanceAll();
    if (!this.#hasAnswered) this.#answerNext();
    const isAnyWaiting = [...this.#budgets].some(({ isWaiting, requests }) => isWaiting || requests.length > 0);
    if (!isAnyWaiting || this.#isTimerSet) return;
    this.#isTimerSet = true;
    this.clock.after(POLL_MS, () => {
      this.#isTimerSet = false;
      this.#update();
    });
  }

  #advanceAll(): void {
    const nowMs = this.clock.monotonicMs();
    const seconds = (nowMs - this.#advancedAtMs) / 1000;
    this.#advancedAtMs = nowMs;
    for (const debt of [this.#all, ...this.#hosts.values()]) debt.repay(debt.rate.perSecond * seconds);
    for (const budget of this.#budgets) {
      while (budget.requests[0] !== undefined && budget.requests[0].sinceMs < nowMs - MAX_WAIT_MS) {
        budget.requests.shift()!.answer(false);
      }
      budget.advance(seconds);
      if (budget.isEnded) this.#budgets.delete(budget);
    }
    const used = new Set([...this.#budgets].flatMap(({ shared }) => shared));
    for (const [host, debt] of this.#hosts) if (debt.owed === 0 && !used.has(debt)) this.#hosts.delete(host);
  }

  #answerNext(): void {
    const [next] = [...this.#budgets]
      .filter(({ mayBeAnswered }) => mayBeAnswered)
      .sort((one, other) => one.own.owed - other.own.owed || one.requests[0]!.sinceMs - other.requests[0]!.sinceMs);
    if (next === undefined) return;
    const startMs = this.clock.monotonicMs();
    const bytes = next.requests.shift()!.answer(true);
    const tookMs = this.clock.monotonicMs() - startMs;
    // Requests that arrive together are read in one event-loop iteration. Without this flag they would also all be
    // answered in that iteration. Set it before charging, which may call #update again.
    this.#hasAnswered = true;
    // CPU and network are separate resources, so charge the larger cost and not the sum.
    const cost = Math.max(BYTES_PER_MESSAGE, bytes, tookMs * BYTES_PER_MS);
    next.charge(cost);
    next.advance(0);
    this.clock.after(cost < COSTLY.bytes ? 0 : COSTLY.pauseMs, () => {
      this.#hasAnswered = false;
      this.#update();
    });
  }
}
