import { Buffer } from 'node:buffer';
import type { Hash } from '../../../../consensus/codec.js';
import { isSignedBy } from '../../../../consensus/ed25519.js';
import type { MemberKey } from '../../../consensus/membership/version.js';
import { presenceBytes } from '../../../consensus/membership/vote.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import { RateLimiter } from '../../../../node/base/common/limits/token-bucket.js';
import type { Heartbeat as SignedState } from '../../../../node/core/peers/generated/minichain/v1/members.js';
import { costOf } from '../../../../node/core/peers/defence/budget.js';
import { WireError, type BodyOf } from '../../../../node/core/peers/protocol/messages.js';
import type { KeyId } from '../../../../node/core/peers/protocol/node-key.js';
import type { Peer } from '../../../../node/core/peers/peer.js';
import type { Membership } from '../membership/membership.js';
import { hasOwnComplaint } from '../proposer/complaints.js';
import { PRESENCE_INTERVAL_MS, PRESENCE_LIFE_MS, type MemberState } from '../proposer/presence.js';
import { decodeState, encodeState } from './presence-codec.js';
import type { Links } from './links.js';
import { SIGNATURE_COST, decodeSigned } from './vote-codec.js';

/**
 * How many presence messages of one member are relayed. Its node could otherwise use up this node's budget at other
 * peers.
 */
const RELAYS_PER_SECOND = 10;

export interface PresenceGossipDeps {
  readonly clock: Clock;
  readonly genesis: Hash;
  readonly links: Links;
  readonly membership: Pick<Membership, 'gate' | 'ownState' | 'presence' | 'ruleSwitch' | 'voters' | 'voting'>;
  readonly nodeKey: KeyId;
  readonly peers: () => Iterable<Peer>;
}

/** Exchanges the members' presence messages and the nodes' links. */
export class PresenceGossip {
  readonly #deps: PresenceGossipDeps;
  readonly #relays = new RateLimiter(RELAYS_PER_SECOND);
  /** Holds keys instead of names, because a member's earlier node may stay connected after its key is retired. */
  readonly #keys = new WeakMap<Peer, MemberKey>();
  /** The monotonic time until which each follower's report of overdue entries counts. */
  readonly #overdueUntilMs = new WeakMap<Peer, number>();
  #sent: MemberState | undefined;
  #hasSentOverdue = false;

  constructor(deps: PresenceGossipDeps) {
    this.#deps = deps;
  }

  /** Returns the member whose current key has named the peer as its node in a presence message. */
  memberOf(peer: Peer): string | undefined {
    const key = this.#keys.get(peer);
    return key && this.#deps.membership.voters.voterOf(key);
  }

  /** Sends a presence message, if this node has a member. */
  sendState(peers: Iterable<Peer> = this.#deps.peers()): void {
    const { membership, nodeKey } = this.#deps;
    const own = membership.ownState;
    // Nodes recognise a new presence message by its time, so two within a millisecond must differ.
    const behindMs = (this.#sent?.clockMs ?? 0) + 1 - own.clockMs;
    this.#sent = { ...own, clockMs: own.clockMs + (behindMs > 0 && behindMs < PRESENCE_INTERVAL_MS ? behindMs : 0) };
    const state = encodeState(this.#sent, nodeKey);
    const signed = membership.gate.signPresence(state);
    if (signed === undefined) return;
    const heartbeat = { key: Buffer.from(signed.publicKey), state, signature: Buffer.from(signed.signature) };
    send(peers, { heartbeat });
  }

  /** Sends a presence message early if the other nodes' decisions depend on what has changed. */
  sendStateIfChanged(): void {
    const own = this.#deps.membership.ownState;
    if (isUrgent(own, this.#sent)) this.sendState();
    if (this.#isOverdueFollower !== this.#hasSentOverdue) this.#sendOverdue({});
  }

  /** Call this when a session opens or ends. */
  peersChanged(): void {
    this.#sendOverdue({ links: this.#deps.links.own });
    this.#findOverdueFollower();
  }

  /** Call this every PRESENCE_INTERVAL_MS. Repeats this follower's report, and drops those that peers have not repeated. */
  renewOverdue(): void {
    if (this.#isOverdueFollower) this.#sendOverdue({});
    this.#findOverdueFollower();
  }

  /** @throws WireError */
  receive(peer: Peer, { hasOverdueEntries, heartbeat, links }: BodyOf<'presence'>): void {
    if (links !== undefined) {
      peer.budget.charge(costOf(0, links.nodes.length));
      this.#deps.links.accept(peer, links);
    }
    if (hasOverdueEntries !== undefined) {
      if (hasOverdueEntries) this.#overdueUntilMs.set(peer, this.#deps.clock.monotonicMs() + PRESENCE_LIFE_MS);
      else this.#overdueUntilMs.delete(peer);
      this.#findOverdueFollower();
    }
    if (heartbeat !== undefined) this.#accept(peer, heartbeat);
  }

  /** A node without a member cannot sign a complaint, so it tells its peers. */
  get #isOverdueFollower(): boolean {
    const { gate, voting } = this.#deps.membership;
    const { entries } = voting.rule;
    return gate.member === undefined && entries.areOverdue && entries.isMempoolOverdue;
  }

  #sendOverdue(alongside: Partial<BodyOf<'presence'>>): void {
    this.#hasSentOverdue = this.#isOverdueFollower;
    send(this.#deps.peers(), { ...alongside, hasOverdueEntries: this.#hasSentOverdue });
  }

  #findOverdueFollower(): void {
    const { clock, membership, peers } = this.#deps;
    const isOverdue = (peer: Peer): boolean => clock.monotonicMs() < (this.#overdueUntilMs.get(peer) ?? -Infinity);
    membership.presence.overdueFollower = [...peers()].find(isOverdue)?.nodeId;
  }

  #accept(peer: Peer, signed: SignedState): void {
    const { clock, genesis, membership, peers } = this.#deps;
    const { key } = decodeSigned(signed);
    const { gate, voters, voting } = membership;
    const member = voters.voterOf(key);
    if (member === undefined || key === gate.key) return;
    const { state, node } = decodeState(signed.state);
    const isDirect = node === peer.key;
    if (!membership.presence.isNews(key, state, isDirect)) return;
    peer.budget.charge(SIGNATURE_COST);
    if (!isSignedBy(presenceBytes(genesis, signed.state), signed.key, signed.signature)) {
      throw new WireError('wrong-proof', `a presence message that ${member} has not signed`);
    }
    if (isDirect) this.#keys.set(peer, key);
    membership.presence.noteState(key, state, isDirect);
    // Linked peers get it too. Their link may be silently broken, and nothing else would repair the loss.
    const others = [...peers()].filter((other) => other !== peer);
    if (this.#relays.take(key, clock.monotonicMs()) === 0) send(others, { heartbeat: signed });
    const previous = membership.ruleSwitch.live.find(({ name }) => name === member);
    if (isUrgent(state, previous)) voting.review();
  }
}

/** Reports whether a member's new state can turn the rule on or off, change who mines, or end a term. */
function isUrgent(state: MemberState, previous: MemberState | undefined): boolean {
  if (previous === undefined) return true;
  const endsWarmUp = !state.isRuleOn && previous.hasUncertifiedBranch && !state.hasUncertifiedBranch;
  return (
    endsWarmUp ||
    hasOwnComplaint(state) !== hasOwnComplaint(previous) ||
    (['digest', 'canVote', 'mines', 'isRuleOn', 'hasOverdueEntries'] as const).some(
      (key) => state[key] !== previous[key],
    )
  );
}

function send(peers: Iterable<Peer>, content: Partial<BodyOf<'presence'>>): void {
  const value = { heartbeat: undefined, links: undefined, ...content };
  for (const peer of peers) if (peer.supports('proposer')) peer.session.notify({ $case: 'presence', value });
}
