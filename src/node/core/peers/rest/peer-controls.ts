import { Inject, Injectable } from '@nestjs/common';
import { NODE_CONFIG } from '../../../base/common/injection-keys.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { PeerBook } from '../address-book/peer-book.js';
import { PeerStore } from '../address-book/peer.store.js';
import { Dialling } from '../connections/dialling.js';
import { CutLinks, type Refuser } from '../connections/cut-links.js';
import { Scoring, type Ban } from '../defence/scoring.js';
import { PeerTable } from '../peer-table.js';
import { linkRefusal } from '../protocol/farewell.js';
import { PEERS_LOG } from '../reports/peers-log.js';
import { PeerViews } from './peer-view.js';

const CHOOSING_AGAIN = 'choosing peers again';

/** Whether there is a session with a node, and whether this node refuses to have one. */
export interface LinkState {
  readonly connected: boolean;
  readonly refused: boolean;
}

/** What the operator and the lab can do about links and bans. */
@Injectable()
export class PeerControls {
  constructor(
    private readonly peers: PeerTable,
    private readonly views: PeerViews,
    private readonly cutLinks: CutLinks,
    private readonly dialling: Dialling,
    private readonly book: PeerBook,
    private readonly scoring: Scoring,
    private readonly store: PeerStore,
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(PEERS_LOG) private readonly log: Logger,
  ) {}

  /** Returns undefined if no known node has this name (a node id or a key). */
  linkOf(name: string): LinkState | undefined {
    if (!this.views.has(name)) return undefined;
    const { peers, cutLinks } = this;
    return { connected: peers.named(name).length > 0, refused: cutLinks.has(name, name) };
  }

  /**
   * Ends any session with the named node, and neither dials nor accepts it until `allow` is called or the process
   * exits. The node need not be known yet.
   * @param name a key, or a node id, which applies to all nodes that have that id.
   * @param reason what the node is told instead of the usual reason.
   */
  refuse(name: string, by: Refuser = 'operator', reason?: string): void {
    const peers = this.peers.named(name);
    const keys = [...peers.map(({ key }) => key), ...this.book.keysOf(name)];
    this.cutLinks.refuse(name, keys, peers[0]?.displayAddress, by, reason);
    for (const peer of peers) peer.session.close(reason ?? linkRefusal(peer.nodeId));
  }

  /**
   * Lifts a refusal and dials the node's known addresses immediately. Bans stay in force. Refusals by the lab and by
   * the operator are independent, so neither can lift the other's.
   */
  allow(name: string, by: Refuser = 'operator'): void {
    this.cutLinks.allow(name, by);
    this.dialling.redial(name);
  }

  /** Dials all eligible addresses immediately, ignoring their back-off. */
  redial(): void {
    this.dialling.redial();
  }

  /** Dials only these addresses from now on, regardless of `max_outbound`. Existing sessions stay. */
  dialOnly(addresses: readonly string[]): void {
    this.book.dialOnly(addresses);
  }

  /**
   * Undoes `dialOnly`. A node that cannot dial all addresses ends the sessions that it has opened, because they would
   * keep it from making a choice of its own.
   */
  dialFreely(): void {
    const { book, config, peers } = this;
    if (!book.isRestricted) return;
    const hasChoice = book.known.length > config.network.maxOutbound;
    const opened = peers.all.filter(({ direction }) => direction === 'outbound');
    if (hasChoice) for (const { session } of opened) session.close(CHOOSING_AGAIN);
    book.dialOnly(undefined);
  }

  /** Makes this node forget the address of a temporary node when this process ends. It need not be known yet. */
  forgetAtRestart(address: string): void {
    this.book.forgetAtRestart(address);
  }

  /** Returns the active bans. */
  bans(): readonly Ban[] {
    return this.scoring.bans;
  }

  /**
   * Lifts the bans that match `name`: a node id, a key, a host, or a subject as listed by `bans`. Returns the lifted
   * bans.
   */
  pardon(name: string): readonly Ban[] {
    const lifted = this.scoring.pardon(name, ...this.book.keysOf(name), ...this.scoring.subjectsNamed(name));
    for (const { subject, code, nodeId } of lifted) {
      this.log.info({ subject, code }, `Lifted the ban of ${nodeId ?? subject}`);
    }
    return lifted;
  }

  /** Makes a ban end with this process at the latest. */
  endBanAtRestart(subject: string): void {
    this.store.deleteBan(subject);
  }
}
