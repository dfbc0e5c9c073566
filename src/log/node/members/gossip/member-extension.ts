import { every, type Clock, type Timer } from '../../../../node/base/common/time/clock.js';
import type { EventSource } from '../../../../node/base/common/event-hub.js';
import type { Random } from '../../../../node/base/common/random.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { EntryPolicy } from '../../../../node/core/peers/extension/entry-policy.js';
import type { KeyId } from '../../../../node/core/peers/protocol/node-key.js';
import type { Peer } from '../../../../node/core/peers/peer.js';
import type { HandlerTable } from '../../../../node/core/peers/sessions/session.js';
import type { ExtensionHost, PeerExtension } from '../../../../node/core/peers/extension/peer-extension.js';
import type { SignedLog } from '../log/signed-log.js';
import type { MembersEventMap } from '../members.events.js';
import type { Membership } from '../membership/membership.js';
import { PRESENCE_INTERVAL_MS } from '../proposer/presence.js';
import type { Plan } from '../voting/plan.js';
import { BlockAdmission } from './block-admission.js';
import { GapRepair } from './gap-repair.js';
import { PresenceGossip } from './presence-gossip.js';
import { Links } from './links.js';
import { VoteGossip } from './vote-gossip.js';

export interface MemberExtensionDeps extends ExtensionHost {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly events: EventSource<MembersEventMap>;
  readonly membership: Membership;
  readonly nodeKey: KeyId;
  readonly plan: () => Plan;
  readonly random: Random;
  readonly signedLog: SignedLog;
}

/** Everything that a node with a member list adds to the peer protocol. */
export class MemberExtension implements PeerExtension {
  readonly features = ['finality', 'member-versions', 'proposer', 'receipts'] as const;
  readonly blocks: BlockAdmission;
  readonly entries: EntryPolicy = {
    canWait: (peer) => this.#canWaitForEntries(peer),
    watchesDelays: (peer) => peer.supports('proposer'),
    isInTransit: (waitedMs) => this.isInTransit(waitedMs),
    extraCreditBytes: (peer) => this.#extraCreditFor(peer),
  };
  readonly #deps: MemberExtensionDeps;
  readonly #votes: VoteGossip;
  readonly #presence: PresenceGossip;
  readonly #repair: GapRepair;
  #timer: Timer | undefined;
  #unsubscribe: (() => void)[] = [];

  constructor(deps: MemberExtensionDeps) {
    this.#deps = deps;
    const isInTransit = this.isInTransit.bind(this);
    const shared = { ...deps, isInTransit, genesis: deps.chain.genesis.hash, links: new Links(deps.peers) };
    this.blocks = new BlockAdmission(shared);
    this.#votes = new VoteGossip(shared);
    this.#presence = new PresenceGossip(shared);
    this.#repair = new GapRepair({
      ...shared,
      admission: this.blocks,
      requestVotes: (peers) => this.#votes.request(peers),
    });
  }

  start(): void {
    const { clock, considerSync, events, interruptSyncs, peers, plan } = this.#deps;
    this.#votes.start();
    this.#timer = every(clock, PRESENCE_INTERVAL_MS, () => this.#onInterval());
    this.#unsubscribe = [
      events.on('stepped', () => {
        this.#presence.sendStateIfChanged();
        this.#repair.update();
      }),
      events.on('final', (block) => this.blocks.onFinal(block)),
      events.on('switched', () => {
        if (plan().otherBlocks.name === 'rationed') interruptSyncs();
        else [...peers()].forEach(considerSync);
      }),
    ];
  }

  stop(): void {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    this.#timer?.cancel();
    this.#repair.stop();
    this.#votes.stop();
  }

  /** Only the proposer and its peers hold entries back, so the delays do not add up along a line of nodes. */
  #canWaitForEntries(peer: Peer): boolean {
    const { entriesGoTo } = this.#deps.plan();
    if (entriesGoTo === 'all peers') return false;
    return entriesGoTo === 'nobody' || (this.#proposerPeer ?? peer) !== peer;
  }

  /** Only the proposer's link counts, and only for one timeout, because a peer can send as slowly as it likes. */
  isInTransit(waitedMs: number): boolean {
    const sender = waitedMs < this.#deps.plan().timeoutMs ? this.#proposerPeer : undefined;
    return sender !== undefined && this.#deps.isDelivering(sender);
  }

  connected(peer: Peer): void {
    this.#presence.peersChanged();
    this.#presence.sendState([peer]);
    this.#votes.connected(peer);
  }

  disconnected(): void {
    this.#presence.peersChanged();
  }

  handlersFor(peer: Peer): HandlerTable {
    return {
      ...(peer.supports('finality') && { votes: (message) => this.#votes.receive(peer, message) }),
      ...(peer.supports('proposer') && { presence: (message) => this.#presence.receive(peer, message) }),
    };
  }

  /**
   * One peer is enough, because it passes the entries on. A copy for each would delay the requests for blocks. The choice
   * ignores the peers' tips, because their announcements queue behind blocks too.
   */
  #extraCreditFor(peer: Peer): number {
    const { lagBytes } = this.#deps.plan();
    if (lagBytes === 0) return 0;
    const peers = [...this.#deps.peers()].filter((other) => other.supports('receipts'));
    const chosen = peers.find((other) => this.#presence.memberOf(other) !== undefined) ?? peers[0];
    return peer === chosen ? lagBytes : 0;
  }

  get #proposerPeer(): Peer | undefined {
    const { proposer } = this.#deps.plan();
    return [...this.#deps.peers()].find((peer) => proposer !== undefined && this.#presence.memberOf(peer) === proposer);
  }

  #onInterval(): void {
    const { membership } = this.#deps;
    membership.voting.review();
    this.#presence.sendState();
    this.#presence.renewOverdue();
  }
}
