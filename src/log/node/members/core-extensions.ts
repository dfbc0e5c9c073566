import { Inject, Injectable } from '@nestjs/common';
import type { Clock } from '../../../node/base/common/time/clock.js';
import { CLOCK, RANDOM } from '../../../node/base/common/injection-keys.js';
import type { Service } from '../../../node/base/common/lifecycle.js';
import type { Random } from '../../../node/base/common/random.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import { MempoolService } from '../../../node/core/mempool/mempool.service.js';
import { PoolStorage } from '../../../node/core/mempool/store/pool-storage.js';
import { MinerService } from '../../../node/core/miner/miner.service.js';
import { PeersService } from '../../../node/core/peers/peers.service.js';
import { MemberExtension } from './gossip/member-extension.js';
import { LogService } from './log/log.service.js';
import { MembersService } from './members.service.js';
import { MemberMining } from './mining/member-mining.js';
import type { Plan } from './voting/plan.js';

/**
 * Gives the mempool its window and its treatment of peers' entries, the miner its permission to mine, and the peers their
 * additional messages. The fork rule changes with each version of the member list, so Membership sets it.
 */
@Injectable()
export class CoreExtensions implements Service {
  #isMiningBlock = false;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly poolStorage: PoolStorage,
    private readonly miner: MinerService,
    private readonly peers: PeersService,
    private readonly members: MembersService,
    private readonly logService: LogService,
  ) {}

  start(): void {
    const { chain, clock, mempool, miner, peers, random } = this;
    const { events, membership } = this.members;
    const { signedLog } = this.logService;
    const plan = (): Plan => membership.voting.plan;
    this.poolStorage.mayDeferPeerEntries = true;
    mempool.space.hasExtraShareForPeers = true;
    mempool.order.useWindow(() => plan().blockBytes + plan().lagBytes);
    events.on('stepped', () => {
      if (plan().lagBytes > 0) mempool.order.share();
    });
    miner.usePermission(new MemberMining({ chain, clock, events, mempool, miner, plan }));
    const nodeKey = peers.key;
    peers.useExtension(
      (host) => new MemberExtension({ ...host, chain, clock, events, membership, nodeKey, plan, random, signedLog }),
    );
    const lacksFinalBlock = (): boolean => membership.voting.missingFinalBlock !== undefined;
    peers.judgeLagBy(() => ({ isBehind: this.members.isBehind, mayBeBehind: lacksFinalBlock() }));
    peers.events.on('futureBlock', (time) => membership.obstacles.noteFutureBlock(time));
    events.on('needsBlock', () => void this.#mineBlock());
  }

  async #mineBlock(): Promise<void> {
    if (this.#isMiningBlock) return;
    this.#isMiningBlock = true;
    // The miner logs its own failures, and the event repeats for as long as a block is needed.
    await this.miner.mine(1).catch(() => undefined);
    this.#isMiningBlock = false;
  }
}
