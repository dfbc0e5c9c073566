import { viewWork } from '../../core/chain/rest/block-view.js';
import type { Clock, Timer } from '../../base/common/time/clock.js';
import type { PeersEventMap } from '../../core/peers/peers.events.js';
import type { PeersService } from '../../core/peers/peers.service.js';
import type { EmittedEvent } from './event-feed.js';
import type { PeerEvent } from './event-schemas.js';
import { Throttle } from './throttle.js';

/** Interval between reports of peers' tips and of sync progress. */
const PERIOD_MS = 250;
/** The reason for a disconnection may be untrusted text from the peer, so its length is limited. */
const MAX_REASON_CHARS = 200;

type Tip = PeersEventMap['tip']['tip'];

/** Emits events about sessions, peers' tips and long syncs. */
export class PeerReports {
  readonly #peers: Pick<PeersService, 'events' | 'syncStatus'>;
  readonly #clock: Clock;
  readonly #emit: (event: EmittedEvent) => void;
  readonly #subscriptions: (() => void)[];
  /** Tips that have not been reported yet, by node id. */
  readonly #tips = new Map<string, Tip>();
  readonly #tipThrottle: Throttle;
  /** Timer for progress reports. Set only during a sync. */
  #syncTimer: Timer | undefined;
  #isSyncReported = false;

  /** @param syncEnded called when a sync ends, before the corresponding event is emitted. */
  constructor(
    peers: Pick<PeersService, 'events' | 'syncStatus'>,
    clock: Clock,
    emit: (event: EmittedEvent) => void,
    syncEnded: () => void,
  ) {
    this.#peers = peers;
    this.#clock = clock;
    this.#emit = emit;
    this.#tipThrottle = new Throttle(clock, PERIOD_MS, () => {
      for (const [id, tip] of this.#tips) this.#report('tip', id, { tip: viewTip(tip) });
      this.#tips.clear();
    });
    this.#subscriptions = [
      peers.events.on('connected', ({ nodeId, direction, address, tip }) => {
        this.#report('connected', nodeId, { direction, address, tip: viewTip(tip) });
      }),
      peers.events.on('disconnected', ({ nodeId, reason }) => {
        this.#tips.delete(nodeId);
        this.#report('disconnected', nodeId, { reason: reason.slice(0, MAX_REASON_CHARS) });
      }),
      peers.events.on('tip', ({ nodeId, tip }) => {
        this.#tips.set(nodeId, tip);
        this.#tipThrottle.request();
      }),
      peers.events.on('sync', (state) => {
        if (state !== 'idle') return this.#scheduleSyncReport();
        syncEnded();
        this.#syncTimer?.cancel();
        this.#syncTimer = undefined;
        if (this.#isSyncReported) this.#reportSync();
        this.#isSyncReported = false;
      }),
    ];
  }

  stop(): void {
    this.#syncTimer?.cancel();
    this.#tipThrottle.cancel();
    for (const unsubscribe of this.#subscriptions) unsubscribe();
  }

  /**
   * Schedules the next progress report. A sync of only a few blocks, such as the one that follows a tie between two
   * branches, ends before the first report is due and so is never reported.
   */
  #scheduleSyncReport(): void {
    this.#syncTimer ??= this.#clock.after(PERIOD_MS, () => {
      this.#isSyncReported = true;
      this.#reportSync();
      this.#syncTimer = undefined;
      this.#scheduleSyncReport();
    });
  }

  #reportSync(): void {
    this.#emit({ type: 'sync', ...this.#peers.syncStatus() });
  }

  #report(state: PeerEvent['state'], id: string, facts: Partial<PeerEvent>): void {
    this.#emit({ type: 'peer', state, id, tip: null, direction: null, address: null, reason: null, ...facts });
  }
}

function viewTip({ length, hash, chainWork }: Tip): NonNullable<PeerEvent['tip']> {
  return { height: length - 1, hash, chainWork: viewWork(chainWork) };
}
