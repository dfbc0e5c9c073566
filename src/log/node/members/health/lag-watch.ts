import type { Hash } from '../../../../consensus/codec.js';
import { every, type Clock, type Timer } from '../../../../node/base/common/time/clock.js';

const POLL_MS = 1_000;
/** Votes often overtake their block, so a block may be missing for this long before the node counts as behind. */
const GRACE_MS = 5_000;
/**
 * On a busy network some block may be missing at every poll. A node has then caught up once the missing block has
 * arrived within the grace period this many times in a row. Once is too few: that block may be an old one from the
 * vote record.
 */
const PROMPT_ARRIVALS = 2;

export interface LagWatchDeps {
  readonly clock: Clock;
  /** Returns the newest block that is known to be final and that this node lacks. */
  readonly missingFinalBlock: () => Hash | undefined;
  /** Reports whether a peer has told this node how far the members are. */
  readonly hasHeardMembers: () => boolean;
  readonly hasBlock: (hash: Hash) => boolean;
  readonly onChange: (isBehind: boolean) => void;
}

type State =
  /** Nothing shows yet that the node is up to date, so a missing block gets no grace period. */
  | { readonly name: 'starting' }
  | { readonly name: 'current' }
  /** Newer certificates do not replace `awaited`, because each would restart the grace period. */
  | { readonly name: 'waiting'; readonly awaited: Hash; readonly sinceMs: number }
  | { readonly name: 'behind'; readonly awaited: Hash; readonly sinceMs: number; readonly promptArrivals: number };

/**
 * Decides whether the node is behind the members. Only final blocks count. Any peer can make headers, and a block that
 * was only prepared may be lost together with the quorum that prepared it.
 */
export class LagWatch {
  readonly #deps: LagWatchDeps;
  #state: State = { name: 'starting' };
  #timer: Timer | undefined;

  constructor(deps: LagWatchDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#timer = every(this.#deps.clock, POLL_MS, () => this.#enter(this.#next()));
  }

  stop(): void {
    this.#timer?.cancel();
  }

  isBehind(): boolean {
    // These two cases involve no waiting, so they need not wait for a poll either.
    if (this.#state.name === 'starting' || this.#deps.missingFinalBlock() === undefined) this.#enter(this.#next());
    return this.#state.name === 'behind';
  }

  #next(): State {
    const { clock, hasBlock, hasHeardMembers, missingFinalBlock } = this.#deps;
    const state = this.#state;
    const newest = missingFinalBlock();
    if (newest === undefined) return state.name === 'starting' && !hasHeardMembers() ? state : { name: 'current' };
    const nowMs = clock.monotonicMs();
    const waiting: State = { name: 'waiting', awaited: newest, sinceMs: nowMs };
    const behind: State = { name: 'behind', awaited: newest, sinceMs: nowMs, promptArrivals: 0 };
    if (state.name === 'starting') return behind;
    if (state.name === 'current') return waiting;
    if (state.name === 'waiting') {
      if (hasBlock(state.awaited)) return waiting;
      return nowMs - state.sinceMs < GRACE_MS ? state : behind;
    }
    if (!hasBlock(state.awaited)) return state;
    // Count only until the previous poll, so that any delay that a ready node may have also lets a node become ready.
    const missingMs = nowMs - POLL_MS - state.sinceMs;
    const promptArrivals = missingMs < GRACE_MS ? state.promptArrivals + 1 : 0;
    return promptArrivals < PROMPT_ARRIVALS ? { ...behind, promptArrivals } : waiting;
  }

  #enter(state: State): void {
    const wasBehind = this.#state.name === 'behind';
    this.#state = state;
    if (wasBehind !== (state.name === 'behind')) this.#deps.onChange(!wasBehind);
  }
}
