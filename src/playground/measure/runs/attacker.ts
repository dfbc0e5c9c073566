// Eve keeps a branch secret, which a real node cannot do. Her node listens for her, and sends her blocks over the real
// protocol when she publishes them.
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { CoreNode } from '../../../node/core-node.js';
import { BlockAnnouncer } from '../../../node/core/peers/block-announcer.js';
import { Forge } from './forge.js';
import type { Testbed } from './testbed.js';

export class Attacker {
  readonly branch: Forge;
  /** The best published block that she has heard of. */
  best: BlockNode;
  /** The blocks with which the others have extended the best chain, and which she has yet to answer. */
  readonly news: BlockNode[] = [];
  #isPublishing = false;
  readonly #announcer: BlockAnnouncer;

  constructor(
    testbed: Testbed,
    private readonly node: CoreNode,
  ) {
    this.branch = new Forge(node.config.node.nodeId, node.chain, testbed.clock);
    this.best = node.chain.tip;
    this.#announcer = node.app.get(BlockAnnouncer);
    // Her node would otherwise pass each honest block on over her fast links, ahead of her own rival block.
    this.#announcer.stop();
  }

  /** Begins to collect `news`. */
  listen(): void {
    this.node.chain.events.on('block', ({ outcome }) => {
      if (this.#isPublishing || !('node' in outcome)) return;
      if (outcome.node.chainWork > (this.news.at(-1) ?? this.best).chainWork) this.news.push(outcome.node);
    });
  }

  /** @returns the hashes of the blocks that were secret until now. */
  publish(): string[] {
    this.#isPublishing = true;
    const blocks = this.branch.deliver();
    for (const block of blocks) this.#announcer.announce(this.node.chain.node(block.hash)!, block);
    this.#isPublishing = false;
    if (this.branch.tip.chainWork > this.best.chainWork) this.best = this.branch.tip;
    return blocks.map(({ hash }) => hash);
  }
}
