import { Injectable } from '@nestjs/common';
import { MinerService } from './miner/miner.service.js';
import { PeersService } from './peers/peers.service.js';

/** Forwards events between the miner and the peers, which do not import each other. */
@Injectable()
export class MinerPeersBridge {
  // Subscribing in the constructor puts these listeners ahead of those that lifecycle hooks add.
  constructor(miner: MinerService, peers: PeersService) {
    // A node that is still fetching blocks would mine on an outdated tip.
    peers.events.on('catchingUp', (isCatchingUp) => miner.setPaused('sync', isCatchingUp));
    peers.events.on('majority', (isInMajority) => miner.setInMajority(isInMajority));
    miner.events.on('sealed', (block) => peers.announce(block));
  }
}
