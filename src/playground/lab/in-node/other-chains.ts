import { Inject, Injectable } from '@nestjs/common';
import type { Status } from '../../../client/answers.js';
import { otherChainText } from '../../../common/without-cluster.js';
import { EventFeed } from '../../../node/api/events/event-feed.js';
import { every, type Clock } from '../../../node/base/common/clock.js';
import { CLOCK, LOGGER, NODE_CONFIG } from '../../../node/base/common/injection-keys.js';
import type { Service } from '../../../node/base/common/lifecycle.js';
import type { Logger } from '../../../node/base/common/logger.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { LabNetwork } from './lab-network.js';
import { httpFor } from './lab-nodes.js';

const CHECK_MS = 3_000;

/**
 * Finds the nodes that are on another chain while Compose's service `lab` is down. Only the lab knows its chain, so a
 * node that starts without it opens the first chain. The handshake cannot tell that from a wrong setting.
 */
@Injectable()
export class OtherChains implements Service {
  #nodeIds: string[] = [];
  #timer: { cancel(): void } | undefined;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly network: LabNetwork,
    private readonly feed: EventFeed,
  ) {}

  get nodeIds(): string[] | undefined {
    return this.network.isLabDown && this.#nodeIds.length > 0 ? this.#nodeIds : undefined;
  }

  start(): void {
    if (this.network.hasKeeper) this.#timer = every(this.clock, CHECK_MS, () => void this.#check());
  }

  stop(): void {
    this.#timer?.cancel();
  }

  async #check(): Promise<void> {
    const urls = this.network.isLabDown ? this.config.lab.nodes : [];
    const nodeIds = (await Promise.all(urls.map((url) => this.#idIfElsewhere(url)))).flat();
    if (nodeIds.join() === this.#nodeIds.join()) return;
    this.#nodeIds = nodeIds;
    const text = nodeIds.length > 0 ? otherChainText(nodeIds) : 'No running node is on another chain';
    if (nodeIds.length > 0) this.logger.warn({ module: 'lab', nodeIds }, text);
    this.feed.emit({ type: 'lab', change: 'process', text });
  }

  async #idIfElsewhere(url: string): Promise<string[]> {
    try {
      const { body } = await httpFor({ headers: {} }, url).json<Status>('GET', '/status', undefined, {
        timeoutMs: CHECK_MS,
      });
      return body.network === this.config.network.name ? [] : [body.nodeId];
    } catch {
      return [];
    }
  }
}
