import { Inject, Injectable } from '@nestjs/common';
import { nowSeconds, type Clock } from '../../../base/common/time/clock.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { PeerTable } from '../peer-table.js';
import type { Peer } from '../peer.js';
import { PEERS_LOG } from './peers-log.js';

const ADVICE = 'check date, time and time zone of this machine';
/** If one node accepts another's block within this time of the block's timestamp, their clocks are taken to agree. */
const FRESH_SECONDS = 600;

/**
 * Detects when our clock and our peers' clocks differ by more than the consensus rules allow. No peer is penalised,
 * because a node cannot know whose clock is wrong. If most peers disagree with us, the operator is warned once, not for
 * each block.
 */
@Injectable()
export class ClockWatch {
  /** Peers whose blocks have timestamps too far ahead of our clock, mapped to the difference in seconds. */
  readonly #ahead = new WeakMap<Peer, number>();
  /** Peers that have rejected our blocks as too new. */
  readonly #behind = new WeakSet<Peer>();
  #reported: 'ahead' | 'behind' | undefined;

  constructor(
    private readonly peers: PeerTable,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(PEERS_LOG) private readonly log: Logger,
    private readonly lines: LogLimiter,
  ) {}

  /** Whether most peers reject our blocks as too new. */
  get isAhead(): boolean {
    return this.#reported === 'ahead';
  }

  /** Describes the problem with our clock for the operator, or undefined if there is none. */
  get problem(): string | undefined {
    if (this.#reported === undefined) return undefined;
    const what = this.isAhead
      ? 'ahead of most peers, which refuse its blocks'
      : 'behind most peers, and it refuses their blocks';
    return `clock: the clock of this node seems to be ${what}: ${ADVICE}`;
  }

  /** Records that a block or header from the peer is too new: its time is `secondsAhead` seconds ahead of our clock. */
  tooNew(peer: Peer, secondsAhead: number): void {
    if (!this.#ahead.has(peer)) {
      const facts = { peer: peer.nodeId, secondsAhead };
      this.lines.write(
        { level: 'info', kind: 'clocks that are ahead of ours', host: peer.session.remoteHost },
        facts,
        `Blocks of ${peer.nodeId} are ${secondsAhead} s ahead of our clock; they are accepted when their time comes`,
      );
    }
    this.#ahead.set(peer, secondsAhead);
    this.#evaluate();
  }

  /** Records that the peer rejected one of our blocks as too new. */
  rejectedAsTooNew(peer: Peer): void {
    this.#behind.add(peer);
    this.#evaluate();
  }

  /** Records that both this node and the peer have accepted a block with this time. Only a recent block counts. */
  agreed(peer: Peer, blockTime: number): void {
    if (Math.abs(nowSeconds(this.clock) - blockTime) > FRESH_SECONDS) return;
    this.#ahead.delete(peer);
    this.#behind.delete(peer);
    if (this.#reported !== undefined) this.#evaluate();
  }

  #evaluate(): void {
    const connected = this.peers.all;
    const secondsAhead = connected.flatMap((peer) => this.#ahead.get(peer) ?? []);
    const ahead = secondsAhead.length;
    const behind = connected.filter((peer) => this.#behind.has(peer)).length;
    // If most peers are ahead, our clock is behind, and vice versa.
    const state = ahead * 2 > connected.length ? 'behind' : behind * 2 > connected.length ? 'ahead' : undefined;
    if (state === this.#reported) return;
    this.#reported = state;
    if (state === undefined) {
      this.log.info('Our clock agrees with those of our peers again');
      return;
    }
    const facts = { peers: state === 'behind' ? ahead : behind, connected: connected.length };
    if (state === 'ahead') {
      this.log.warn(
        facts,
        `The clock of this node seems to be ahead of its peers', which refuse its blocks: ${ADVICE}`,
      );
    } else {
      const secondsBehind = Math.max(...secondsAhead);
      const what = "The clock of this node seems to be behind its peers', whose blocks it refuses as too new";
      this.log.warn({ ...facts, secondsBehind }, `${what}: ${ADVICE}`);
    }
  }
}
