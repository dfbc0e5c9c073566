import { Injectable } from '@nestjs/common';
import { MinerService } from './miner/miner.service.js';
import { PeersService } from './peers/peers.service.js';

/** Forwards events between the miner module and the peers module, because neither imports the other. */
@Injectable()
export class MinerPeersBridge {
  // Subscribe in the constructor, so that these listeners run before any listeners that are added in Nest lifecycle
  // hooks.
  constructor(miner: MinerService, peers: PeersService) {
    // A node that is still fetching blocks would mine on an outdated tip.
    peers.events.on('catchingUp', (isCatchingUp) => miner.setPaused('sync', isCatchingUp));
    peers.events.on('majority', (isInMajority) => miner.setInMajority(isInMajority));
    miner.events.on('sealed', (block) => peers.announce(block));
  }
}
