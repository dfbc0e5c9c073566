import type { Clock } from '../../src/node/base/common/time/clock.js';
import { Faults } from '../../src/node/base/common/faults.js';
import { CLOCK, LOGGER } from '../../src/node/base/common/injection-keys.js';
import type { Logger } from '../../src/node/base/common/logging/logger.js';
import { ChainService } from '../../src/node/core/chain/chain.service.js';
import { Penalties } from '../../src/node/core/peers/defence/penalties.js';
import { PeerTable } from '../../src/node/core/peers/peer-table.js';
import type { Peer } from '../../src/node/core/peers/peer.js';
import { PeersModule } from '../../src/node/core/peers/peers.module.js';
import { silentLog } from './chain-builders.js';
import { Wiring } from './wiring.js';

export interface SyncWiringOptions {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly log?: Logger;
  readonly peers: () => readonly Peer[];
  /** Takes the place of the penalties, so that a blamed peer stays connected. */
  readonly blame: Penalties['blame'];
}

/** Wires the providers that catch up, for tests that link scripted peers without a handshake. */
export function wireSync({ chain, clock, log = silentLog, peers, blame }: SyncWiringOptions): Wiring {
  const table = {
    get all(): readonly Peer[] {
      return peers();
    },
  };
  const report = (error: Error): never => {
    throw error;
  };
  return new Wiring(
    [PeersModule],
    [
      [ChainService, chain],
      [CLOCK, clock],
      [LOGGER, log],
      [PeerTable, table],
      [Penalties, { blame }],
      [Faults, { report }],
    ],
  );
}
