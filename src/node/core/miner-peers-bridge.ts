import { Injectable } from '@nestjs/common';
import type { Service } from '../base/common/lifecycle.js';
import { MinerService } from './miner/miner.service.js';
import { PeersService } from './peers/peers.service.js';

/** Forwards events between the miner and the peers, because neither imports the other. Starts before both. */
@Injectable()
export class MinerPeersBridge implements Service {
  constructor(
    private readonly miner: MinerService,
    private readonly peers: PeersService,
  ) {}

  start(): void {
    const { miner, peers } = this;
    // A node that is still fetching blocks would mine on an outdated tip.
    peers.events.on('catchingUp', (isCatchingUp) => miner.setPaused('sync', isCatchingUp));
    peers.events.on('majority', (isInMajority) => miner.setInMajority(isInMajority));
    miner.events.on('sealed', (block) => peers.announce(block));
  }
}
