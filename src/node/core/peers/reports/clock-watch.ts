import type { LogLimiter } from '../../../base/common/log-limiter.js';
import type { Logger } from '../../../base/common/logger.js';
import type { Peer } from '../peer.js';

const ADVICE = 'check date, time and time zone of this machine';

/**
 * Detects when our clock and our peers' clocks differ by more than the consensus rules allow. No peer is penalised,
 * because a node cannot know whose clock is wrong. If most peers disagree with us, the operator is warned once, not for
 * each block.
 */
export class ClockWatch {
  /** Peers whose blocks have timestamps too far ahead of our clock, mapped to the difference in seconds. */
  readonly #ahead = new WeakMap<Peer, number>();
  /** Peers that have rejected our blocks as too new. */
  readonly #behind = new WeakSet<Peer>();
  #reported: 'ahead' | 'behind' | undefined;

  constructor(
    private readonly log: Logger,
    private readonly logLimiter: LogLimiter,
    private readonly peers: () => Iterable<Peer>,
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
      this.logLimiter.write(
        { level: 'info', kind: 'clocks that are ahead of ours', host: peer.session.remoteHost },
        facts,
        `Blocks of ${peer.nodeId} are ${secondsAhead} s ahead of our clock; they are accepted when their time comes`,
      );
    }
    this.#ahead.set(peer, secondsAhead);
    this.#evaluate();
  }

  /** Records that the peer rejected one of our blocks as too new. */
  refusedAsTooNew(peer: Peer): void {
    this.#behind.add(peer);
    this.#evaluate();
  }

  /** Records that both this node and the peer have accepted a recently mined block. */
  agreed(peer: Peer): void {
    this.#ahead.delete(peer);
    this.#behind.delete(peer);
    if (this.#reported !== undefined) this.#evaluate();
  }

  #evaluate(): void {
    const connected = [...this.peers()];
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
