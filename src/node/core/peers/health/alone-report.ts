import { Inject, Injectable } from '@nestjs/common';
import { every, type Clock, type Timer } from '../../../base/common/time/clock.js';
import { CLOCK, NODE_CONFIG } from '../../../base/common/injection-keys.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { READABLE_LEVEL } from '../../../base/common/logging/readable-log.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { isLoopback } from '../../../base/config/address.js';
import { PeerBook } from '../address-book/peer-book.js';
import { banProblemOf } from '../defence/ban-texts.js';
import { Scoring } from '../defence/scoring.js';
import { NO_NODE_RUNS } from '../grpc/dial-failure.js';
import { PeerTable } from '../peer-table.js';
import { hostOf } from '../protocol/address.js';
import { OTHER_NETWORK } from '../protocol/farewell.js';
import { PEERS_LOG } from '../reports/peers-log.js';

const POLL_INTERVAL_MS = 1_000;
/** Delay before the report, because the first dials fail when nodes are started together. */
const GRACE_PERIOD_MS = 3_000;

// Advice for the dial failures that users commonly see when joining a network. Other reasons are shown unchanged.
const OTHER_NETWORK_HINT =
  'it belongs to another network. Start with all the options that `minichain start --open` prints on that machine, or correct network.name and [blockchain]: `minichain check-config` must show the same network on both nodes';
const NO_NODE_HINT =
  'no node accepts peers at this address (ECONNREFUSED). Start it with `minichain start --open`, or correct the address';

/**
 * If the node has bootstrap addresses but no peers soon after it starts, logs the reason once. Dialling continues
 * regardless.
 */
@Injectable()
export class AloneReport {
  private readonly bootstrap: readonly string[];
  #timer: Timer | undefined;

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    private readonly book: PeerBook,
    private readonly peers: PeerTable,
    private readonly scoring: Scoring,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(PEERS_LOG) private readonly log: Logger,
  ) {
    this.bootstrap = config.network.bootstrapNodes;
  }

  start(): void {
    const { bootstrap, clock, log, peers } = this;
    if (bootstrap.length === 0) return;
    const startedMs = clock.monotonicMs();
    this.#timer = every(clock, POLL_INTERVAL_MS, () => {
      if (peers.size > 0) return this.stop();
      if (clock.monotonicMs() - startedMs < GRACE_PERIOD_MS) return;
      const problem = this.#problem();
      if (problem === undefined) return;
      const start = `No peers yet, still trying. ${problem.address}`;
      // Nodes on one machine are started one after another, so the first one has to wait.
      const isExpected = isLoopback(hostOf(problem.address)) && problem.text === NO_NODE_HINT;
      if (isExpected) log.warn({ [READABLE_LEVEL]: 'info' }, `${start}: no node runs`);
      else log.warn(`${start}: ${problem.text}`);
      this.stop();
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /**
   * Describes why a dial to a bootstrap address, or to an address that a bootstrap name resolves to, has failed. A
   * ban comes first. Returns undefined if there is no ban, and no dial has failed yet.
   */
  #problem(): { readonly address: string; readonly text: string } | undefined {
    const { bootstrap, book } = this;
    const named = book.known.filter(({ address }) => bootstrap.includes(address));
    const candidates = named.length > 0 ? named : book.known.filter(({ address }) => book.isReserved(address));
    for (const known of candidates) {
      const ban = banProblemOf(known, this.scoring);
      if (ban !== undefined) return { address: known.address, text: ban };
    }
    const failed = candidates.find(({ problem }) => problem !== undefined);
    if (failed === undefined) return undefined;
    const { address, problem = '', problemKind } = failed;
    if (problemKind === OTHER_NETWORK) return { address, text: OTHER_NETWORK_HINT };
    return { address, text: problem === NO_NODE_RUNS ? NO_NODE_HINT : problem };
  }
}
