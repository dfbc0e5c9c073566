import { Inject, Injectable } from '@nestjs/common';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { HEADER_BYTES, decodeHeader, hashHeader } from '../../../../consensus/header.js';
import { BlockLog } from '../../../base/common/logging/block-log.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { shortHashes } from '../../../base/common/logging/readable-log.js';
import type { AcceptOutcome } from '../../chain/chain.events.js';
import { Verdict_Result } from '../generated/minichain/v1/peer.js';
import type { Peer } from '../peer.js';
import { PeersEvents } from '../peers.events.js';
import type { Announcement, Verdict } from '../protocol/announcement.js';
import { safeDetail } from '../protocol/peer-text.js';
import { ClockWatch } from './clock-watch.js';
import { PEERS_LOG } from './peers-log.js';
import { PeersMetrics } from './peers.metrics.js';

/** Text from a peer is truncated to this length in the log. */
const MAX_LOGGED_CHARS = 200;

/** Reports how the blocks that this node receives and announces fare: to the log, metrics, events and ClockWatch. */
@Injectable()
export class BlockReports {
  readonly #blockLog: BlockLog;
  /** What each peer last said about its own rule. It says the same about every block of a branch. */
  readonly #ownRuleDetails = new WeakMap<Peer, string>();

  constructor(
    private readonly clockWatch: ClockWatch,
    private readonly metrics: PeersMetrics,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(PEERS_LOG) private readonly log: Logger,
    private readonly lines: LogLimiter,
    private readonly events: PeersEvents,
  ) {
    this.#blockLog = new BlockLog(log, clock, 'Received');
  }

  flush(): void {
    this.#blockLog.flush();
  }

  received(peer: Peer, { hash, height, time }: BlockNode, outcome: AcceptOutcome['kind']): void {
    this.clockWatch.agreed(peer, time);
    const kind = outcome === 'side' ? 'side block' : 'block';
    const text = `Received ${kind} ${height} from ${peer.nodeId} (${shortHashes(hash)})`;
    this.#blockLog.write({ block: hash, height, outcome, peer: peer.nodeId }, text);
  }

  /** A block whose header cannot be decoded has no hash, and is not reported. */
  rejected(peer: Peer, announcement: Announcement, code: string): void {
    if (announcement.header.length !== HEADER_BYTES) return;
    const header = decodeHeader(announcement.header);
    const { previousHash } = header;
    this.events.emit('rejectedAnnouncement', { hash: hashHeader(header), previousHash, sender: peer.nodeId, code });
  }

  /** Sends an announcement with `request`, and waits for the peer's verdict. Returns false if none comes. */
  async awaitVerdict(peer: Peer, node: BlockNode, request: () => Promise<Verdict>): Promise<boolean> {
    const sentAtMs = this.clock.monotonicMs();
    try {
      const { result, code, detail } = await request();
      if (result === Verdict_Result.RESULT_REJECTED) this.#rejectedByPeer(peer, node, code, detail);
      if (result === Verdict_Result.RESULT_ACCEPTED || result === Verdict_Result.RESULT_DUPLICATE) {
        this.metrics.delivered(this.clock.monotonicMs() - sentAtMs);
        this.clockWatch.agreed(peer, node.time);
      }
      return true;
    } catch (error) {
      this.log.debug(
        { block: node.hash, peer: peer.nodeId, reason: String(error) },
        `Peer ${peer.nodeId} did not respond to the announcement of block ${node.height}`,
      );
      return false;
    }
  }

  #refusedByPeersRule(peer: Peer, node: BlockNode, detail: string): void {
    if (this.#ownRuleDetails.get(peer) === detail) return;
    this.#ownRuleDetails.set(peer, detail);
    const facts = { block: node.hash, peer: peer.nodeId, code: 'own-rule', detail };
    const line = { level: 'info', kind: 'own rules of peers', host: peer.session.remoteHost } as const;
    this.lines.write(line, facts, `${peer.nodeId} has a rule of its own, and says: "${detail}"`);
  }

  #rejectedByPeer(peer: Peer, node: BlockNode, fullCode: string, fullDetail: string): void {
    const [code, detail] = [fullCode, fullDetail].map((text) => text.slice(0, MAX_LOGGED_CHARS));
    if (code === 'own-rule') return this.#refusedByPeersRule(peer, node, safeDetail(fullDetail));
    if (code === 'time-too-new') return this.clockWatch.rejectedAsTooNew(peer);
    const facts = { block: node.hash, peer: peer.nodeId, code, detail };
    const line = { level: 'warn', kind: 'our blocks that were refused', host: peer.session.remoteHost } as const;
    this.lines.write(line, facts, `Peer ${peer.nodeId} refused our block ${node.height}: ${code}`);
  }
}
