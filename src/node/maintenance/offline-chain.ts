import { Registry } from 'prom-client';
import type { ConsensusParams } from '../../consensus/params.js';
import { systemClock } from '../base/common/time/clock.js';
import { Faults } from '../base/common/faults.js';
import type { Logger } from '../base/common/logging/logger.js';
import { useLibsodium } from '../base/signatures/libsodium.js';
import type { Database } from '../base/storage/database.js';
import { ChainMetrics } from '../core/chain/reports/chain.metrics.js';
import { ChainService } from '../core/chain/chain.service.js';
import { loadChainIncrementally, type LoadingReport } from '../core/chain/loading/load-incrementally.js';
import type { TreeSizes } from '../core/chain/tree/tree-sizes.js';
import { openLedger } from '../core/coins/ledger.js';

interface OfflineOptions {
  readonly report?: LoadingReport | undefined;
  readonly sizes?: TreeSizes;
}

/** Opens the chain in a database without starting a node. From then on, signatures are verified as in a node. */
export async function offlineChain(
  database: Database,
  params: ConsensusParams,
  log: Logger,
  { report = () => undefined, sizes }: OfflineOptions = {},
): Promise<ChainService> {
  useLibsodium();
  const registry = new Registry();
  const faults = new Faults(log, registry);
  const stored = await loadChainIncrementally(database, params, systemClock.nowMs(), report, sizes);
  const ledger = openLedger(database, params.coins, stored.state);
  return new ChainService(stored, ledger, params, systemClock, log, faults, new ChainMetrics(registry, systemClock));
}
