import type { ChainService } from '../../../node/core/chain/chain.service.js';
import type { MempoolService } from '../../../node/core/mempool/mempool.service.js';
import type { MinerService } from '../../../node/core/miner/miner.service.js';
import type { Clock } from '../../../node/base/common/time/clock.js';
import type { Faults } from '../../../node/base/common/faults.js';
import type { Logger } from '../../../node/base/common/logging/logger.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import type { Database } from '../../../node/base/storage/database.js';
import type { MembersEvents } from './members.events.js';

/** What the members use of the rest of the node. Each class picks the part that it needs. */
export interface MemberDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly config: NodeConfig;
  readonly database: Database;
  readonly events: MembersEvents;
  readonly faults: Faults;
  readonly log: Logger;
  readonly mempool: MempoolService;
  readonly miner: MinerService;
}
