import type { Hash } from '../../../consensus/codec.js';
import { isSignedBy } from '../../../consensus/ed25519.js';
import type { MemberKey } from '../../../consensus/membership/version.js';
import { claimBytes, type MiningClaim } from '../../../consensus/vote.js';
import type { Clock } from '../../base/common/clock.js';
import type { MembersEvents } from '../members.events.js';
import type { SigningGate } from '../record/signing-gate.js';
import type { Voters } from '../voting/voters.js';

/**
 * Interval at which the mining member renews its claim. Renewals are for nodes that missed the claim or have marked the
 * mining member as failed.
 */
const RENEWAL_MS = 10_000;
/** Renewals that arrive faster than this are neither verified nor relayed. */
const MIN_RENEWAL_MS = 1_000;
/**
 * How far a claim's term, which is a time in milliseconds, may be ahead of this node's clock. Without a bound, a member
 * could claim the highest possible term and stay the mining member permanently.
 */
const MAX_TERM_AHEAD_MS = 2 * 3_600_000;
/** A member that fails twice within this time is ignored for IGNORE_MS. A single failure may be an accident. */
const FAILURE_MEMORY_MS = 600_000;
const IGNORE_MS = 60_000;

/** `relay` means that the claim is now the latest. `forged` means that its signature is invalid. */
export type ClaimOutcome = 'relay' | 'ignore' | 'forged';

export interface MiningLeadDeps {
  readonly clock: Clock;
  readonly events: MembersEvents;
  readonly network: Hash;
  /** Returns the components of the list version in force. */
  readonly parts: () => {
    readonly gate: Pick<SigningGate, 'key' | 'member' | 'signMiningClaim'>;
    readonly voters: Pick<Voters, 'names' | 'voterOf'>;
  };
}

interface Latest {
  readonly claim: MiningClaim;
  /** When the claim was accepted, by the monotonic clock. */
  readonly sinceMs: number;
  hasFailed: boolean;
}

/**
 * Tracks the mining member, which is the member with the latest claim. Who mines is local policy: a block is never
 * invalid because another member mined it.
 */
export class MiningLead {
  readonly #deps: MiningLeadDeps;
  readonly #failures = new Map<MemberKey, { readonly atMs: number; readonly isRepeated: boolean }>();
  #latest: Latest | undefined;

  constructor(deps: MiningLeadDeps) {
    this.#deps = deps;
  }

  /** The claim of the mining member, or undefined if there is none or this node has marked that member as failed. */
  get claim(): MiningClaim | undefined {
    return this.member === undefined ? undefined : this.#latest?.claim;
  }

  /** The name of the mining member. */
  get member(): string | undefined {
    const latest = this.#latest;
    if (latest === undefined || latest.hasFailed) return undefined;
    return this.#deps.parts().voters.voterOf(latest.claim.key);
  }

  get isOwn(): boolean {
    const { member } = this;
    return member !== undefined && member === this.#deps.parts().gate.member;
  }

  /**
   * This member's zero-based position in the order in which members take over from the mining member. Undefined on a
   * follower (a node without a member).
   */
  get rank(): number | undefined {
    const { gate, voters } = this.#deps.parts();
    if (gate.member === undefined) return undefined;
    const names = voters.names.toSorted();
    return (names.indexOf(gate.member) - names.indexOf(this.member ?? '') - 1 + names.length) % names.length;
  }

  /**
   * Makes this node's member claim the role of mining member, or renews its claim if that is due. Does nothing on a
   * node without a member.
   */
  claimRole(): void {
    const { clock, events, parts } = this.#deps;
    const { gate } = parts();
    if (gate.key === undefined || (this.isOwn && this.#ageMs < RENEWAL_MS)) return;
    const term = Math.max(Math.floor(clock.nowMs()), (this.#claimToBeat?.term ?? 0) + 1);
    const signature = gate.signMiningClaim(term)?.signature;
    if (signature === undefined) return;
    const claim = { key: gate.key, term, signature };
    const previous = this.member;
    this.#latest = { claim, sinceMs: clock.monotonicMs(), hasFailed: false };
    events.emit('claim', claim);
    this.#announce(previous);
  }

  /**
   * Processes a claim received from a peer.
   * @param onCheck called before the signature is checked.
   */
  accept(claim: MiningClaim, onCheck: () => void): ClaimOutcome {
    const { clock, network } = this.#deps;
    if (!this.#isWanted(claim)) return 'ignore';
    onCheck();
    if (!isSignedBy(claimBytes(network, claim.term), Buffer.from(claim.key, 'hex'), claim.signature)) return 'forged';
    const previous = this.member;
    this.#latest = { claim, sinceMs: clock.monotonicMs(), hasFailed: false };
    this.#announce(previous);
    return 'relay';
  }

  /** Records that the mining member was silent or omitted entries. Its claim no longer counts on this node. */
  noteFailure(): void {
    if (this.#latest === undefined) return;
    const { key } = this.#latest.claim;
    const atMs = this.#deps.clock.monotonicMs();
    const isRepeated = atMs - (this.#failures.get(key)?.atMs ?? -Infinity) < FAILURE_MEMORY_MS;
    this.#failures.set(key, { atMs, isRepeated });
    this.#latest.hasFailed = true;
  }

  get #ageMs(): number {
    return this.#deps.clock.monotonicMs() - (this.#latest?.sinceMs ?? -Infinity);
  }

  /**
   * The claim that a new claim must exceed. A claim accepted while this node's clock was far ahead is disregarded, so
   * that it does not block later claims.
   */
  get #claimToBeat(): MiningClaim | undefined {
    const claim = this.#latest?.claim;
    return claim === undefined || this.#isTooFarAhead(claim) ? undefined : claim;
  }

  #isTooFarAhead({ term }: MiningClaim): boolean {
    return term > this.#deps.clock.nowMs() + MAX_TERM_AHEAD_MS;
  }

  #isWanted(claim: MiningClaim): boolean {
    const { clock, parts } = this.#deps;
    if (parts().voters.voterOf(claim.key) === undefined || this.#isTooFarAhead(claim)) return false;
    const failure = this.#failures.get(claim.key);
    if (failure?.isRepeated === true && clock.monotonicMs() - failure.atMs < IGNORE_MS) return false;
    const known = this.#claimToBeat;
    if (known === undefined) return true;
    if (claim.key === known.key) return claim.term > known.term && this.#ageMs >= MIN_RENEWAL_MS;
    return claim.term > known.term || (claim.term === known.term && claim.key < known.key);
  }

  #announce(previous: string | undefined): void {
    const { member } = this;
    if (member !== undefined && member !== previous) this.#deps.events.emit('miner', member);
  }
}
