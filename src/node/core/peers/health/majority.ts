import { Inject, Injectable } from '@nestjs/common';
import { NODE_CONFIG } from '../../../base/common/injection-keys.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { PeerBook } from '../address-book/peer-book.js';
import { Seeds } from '../address-book/seeds.js';
import { PeerTable } from '../peer-table.js';

/**
 * Determines whether this node is connected to a majority of its bootstrap nodes, counting itself. If every node lists
 * all the others, at most one side of a partition has a majority.
 */
@Injectable()
export class Majority {
  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    private readonly book: PeerBook,
    private readonly seeds: Seeds,
    private readonly peers: PeerTable,
  ) {}

  /** Whether this node has a majority. Always true if there are no other bootstrap nodes. */
  get isReached(): boolean {
    const others = this.#others();
    const connected = [...others.values()].filter((isConnected) => isConnected).length;
    return 2 * (1 + connected) > 1 + others.size;
  }

  /**
   * Maps each other bootstrap node to whether it is connected. The map key is the node's key, or its address if the key
   * is unknown.
   */
  #others(): Map<string, boolean> {
    const { book, peers, seeds } = this;
    const bootstrap = this.config.network.bootstrapNodes;
    const others = new Map<string, boolean>();
    for (const address of bootstrap.flatMap((one) => (book.at(one) === undefined ? seeds.behind(one) : one))) {
      const known = book.at(address);
      // The book has no entry for our own address, so this skips ourselves.
      if (known === undefined) continue;
      // A firewall may keep us from dialling the node, so also accept a connected peer that advertises this address.
      const claimant = peers.all.find(({ identity }) => identity.address === address);
      const key = claimant?.key ?? known.key;
      others.set(key ?? address, key !== undefined && peers.has(key));
    }
    return others;
  }
}
