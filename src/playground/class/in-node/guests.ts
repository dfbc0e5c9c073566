import type { Clock } from '../../../node/base/common/time/clock.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import type { Random } from '../../../node/base/common/random.js';
import { TokenBucket } from '../../../node/base/common/limits/token-bucket.js';
import type { Miner } from './desk/work-desk.js';
import { nameOf } from './names.js';
import { wrongType } from './wrong-type.js';

/** How long a guest keeps its slot after losing its connection. */
const AWAY_MS = 60_000;
/**
 * How long a guest that has joined but not yet connected keeps its slot. Phones connect promptly, so the time is short.
 * Other clients could otherwise lock guests out by joining without ever connecting.
 */
const ARRIVAL_MS = 5_000;
/**
 * The registry remembers up to this many guests per slot in the room. Guests who have left are remembered so that their
 * blocks can still be shown with their names.
 */
const REMEMBERED = 10;
/** Request limit per guest. A phone finds a share every 3 s, or several per second until its speed is known. */
const REQUESTS = { perSecond: 10, burst: 40 };
const TEXTS = { perSecond: 0.25, burst: 5 };

/**
 * `waiting`: the teacher has yet to admit the guest. `hidden`: other guests do not see its name. `removed`: the guest
 * gets no work and cannot return under the same id.
 */
export const GUEST_STATES = ['waiting', 'here', 'hidden', 'removed'] as const;
export type GuestState = (typeof GUEST_STATES)[number];

export interface GuestStream {
  send(event: string, data: object): void;
  end(): void;
}

export interface Guest {
  /** The secret that authenticates the guest. */
  readonly id: string;
  readonly number: number;
  readonly name: string;
  state: GuestState;
  /** Set while the guest is allowed to mine. */
  miner: Miner | undefined;
  /** Set while the guest is connected. */
  stream: GuestStream | undefined;
  /** When the guest was last seen, on the monotonic clock. */
  seenMs: number;
  /** How long the guest keeps its slot without a connection. */
  keepsSlotMs: number;
  shares: number;
  blocks: number;
  readonly requests: TokenBucket;
  readonly texts: TokenBucket;
}

/** Registry of the guests who have joined. It is kept only in memory. */
export class Guests {
  readonly #byId = new Map<string, Guest>();
  lastNumber = 0;

  constructor(
    readonly max: number,
    private readonly clock: Clock,
    private readonly random: Random,
    private readonly forgotten: (guest: Guest) => void,
  ) {}

  get all(): readonly Guest[] {
    return [...this.#byId.values()];
  }

  get present(): readonly Guest[] {
    return this.all.filter((guest) => this.#isPresent(guest));
  }

  /** @throws HttpProblem */
  add(input: unknown, state: GuestState): Guest {
    if (typeof input !== 'string') throw new HttpProblem(400, 'bad-name', wrongType('name', input));
    const names = this.all.map(({ name }) => name);
    const name = nameOf(input, names);
    if (name === undefined) {
      throw new HttpProblem(400, 'bad-name', 'Please choose another name: use 1 to 20 visible letters.');
    }
    this.#checkCapacity();
    this.#forgetOldest();
    const nowMs = this.clock.monotonicMs();
    const guest: Guest = {
      id: Buffer.from(this.random.bytes(15)).toString('base64url'),
      number: ++this.lastNumber,
      name,
      state,
      miner: undefined,
      stream: undefined,
      seenMs: nowMs,
      keepsSlotMs: ARRIVAL_MS,
      shares: 0,
      blocks: 0,
      requests: new TokenBucket(REQUESTS, nowMs),
      texts: new TokenBucket(TEXTS, nowMs),
    };
    this.#byId.set(guest.id, guest);
    return guest;
  }

  /**
   * Returns the guest with this secret id.
   * @throws HttpProblem
   */
  withId(id: unknown): Guest {
    if (typeof id !== 'string') throw new HttpProblem(404, 'unknown-guest', wrongType('id', id));
    const guest = this.#byId.get(id);
    if (guest === undefined)
      throw new HttpProblem(
        404,
        'unknown-guest',
        'This guest id is unknown: use the "id" from POST /join, or join again.',
      );
    if (guest.state === 'removed') throw new HttpProblem(403, 'removed', 'The teacher has removed you from the room.');
    return guest;
  }

  withNumber(number: number): Guest | undefined {
    return this.all.find((guest) => guest.number === number);
  }

  /**
   * Records that the guest has connected or reconnected.
   * @throws HttpProblem if the guest has lost its slot and the room is now full.
   */
  markConnected(guest: Guest): void {
    if (!this.#isPresent(guest)) this.#checkCapacity();
    guest.seenMs = this.clock.monotonicMs();
    guest.keepsSlotMs = AWAY_MS;
  }

  #isPresent({ state, stream, seenMs, keepsSlotMs }: Guest): boolean {
    return state !== 'removed' && (stream !== undefined || this.clock.monotonicMs() - seenMs < keepsSlotMs);
  }

  #checkCapacity(): void {
    if (this.present.length < this.max) return;
    throw new HttpProblem(503, 'room-full', `The room is full: the limit is ${this.max} phones.`);
  }

  #forgetOldest(): void {
    if (this.#byId.size < this.max * REMEMBERED) return;
    const oldest = this.all.find((guest) => !this.#isPresent(guest));
    if (oldest === undefined) return;
    this.#byId.delete(oldest.id);
    this.forgotten(oldest);
  }
}
