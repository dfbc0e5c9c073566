import type { Clock } from '../../../base/common/clock.js';
import { LogLimiter } from '../../../base/common/log-limiter.js';
import type { Logger } from '../../../base/common/logger.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import type { Discovery } from '../connections/discovery.js';
import type { EntryGossip } from './entry-gossip.js';
import { WireError } from '../link/messages.js';
import type { Peer } from '../link/peer.js';
import { RequestFailedError } from '../link/open-requests.js';

export interface FirstExchangeDeps {
  readonly discovery: Discovery;
  readonly entries: EntryGossip;
  readonly clock: Clock;
  readonly log: Logger;
  readonly blame: (peer: Peer, error: RuleError | WireError) => void;
}

/** Starts the exchange of addresses and entries with each new peer, and reports its failures. */
export class FirstExchange {
  readonly #deps: FirstExchangeDeps;
  readonly #logLimiter: LogLimiter;

  constructor(deps: FirstExchangeDeps) {
    this.#deps = deps;
    this.#logLimiter = new LogLimiter(deps.log, deps.clock);
  }

  begin(peer: Peer): void {
    this.#deps.discovery.introduce(peer).catch((error: unknown) => this.#failed(peer, error));
    this.#deps.entries.follow(peer, (error) => this.#failed(peer, error));
  }

  #failed(peer: Peer, error: unknown): void {
    const { blame, log } = this.#deps;
    const { nodeId } = peer;
    if (error instanceof RuleError || error instanceof WireError) blame(peer, error);
    else if (error instanceof RequestFailedError) {
      log.debug({ peer: nodeId, reason: error.message }, `Exchange with ${nodeId} stopped: ${error.message}`);
    } else {
      const line = { level: 'error', kind: 'failed exchanges', host: peer.session.remoteHost } as const;
      this.#logLimiter.write(line, { err: error, peer: nodeId }, `Exchange with ${nodeId} failed on our side`);
    }
  }
}
