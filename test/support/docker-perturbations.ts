import type { DockerCluster } from './docker-cluster.js';
import type { DockerNode } from './docker-node.js';
import { waitFor } from './wait.js';

/** Delay between two posts by the same client. */
const POST_EVERY_MS = 60;
const LIMIT_MS = 60_000;

/** Clients that post to every node continuously, regardless of its state. Failed posts are ignored. */
export class PostStream {
  readonly #posters: Promise<void>[];
  #isStopped = false;
  #posted = 0;

  constructor(private readonly cluster: DockerCluster) {
    this.#posters = cluster.nodes.map((node) => this.#post(node));
  }

  /** Waits until `count` more entries have been acknowledged by any node. */
  async more(count: number): Promise<void> {
    const { acknowledged } = this.cluster;
    const target = acknowledged.size + count;
    await waitFor(`${count} more entries are acknowledged`, () => acknowledged.size >= target, LIMIT_MS);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#posters);
  }

  async #post(node: DockerNode): Promise<void> {
    while (!this.#isStopped) {
      await this.cluster.post(node, `entry ${++this.#posted}, to ${node.nodeId}`).catch(() => {});
      await new Promise((resolve) => setTimeout(resolve, POST_EVERY_MS));
    }
  }
}

/**
 * A fault that is applied to some nodes while entries are being posted to all nodes. The fault is undone once `entries`
 * more entries have been acknowledged.
 */
export interface Perturbation {
  readonly name: string;
  readonly play: (
    cluster: DockerCluster,
    victims: readonly DockerNode[],
    stream: PostStream,
    entries: number,
  ) => unknown;
}

export const PERTURBATIONS: readonly Perturbation[] = [
  {
    name: 'kill',
    play: async (_cluster, victims, stream, entries) => {
      await each(victims, (node) => node.kill());
      await stream.more(entries);
      await each(victims, (node) => node.start());
    },
  },
  {
    name: 'pause, until the others have dropped it',
    play: async (cluster, victims, stream, entries) => {
      await each(victims, (node) => node.pause());
      await dropped(cluster, victims);
      await stream.more(entries);
      await each(victims, (node) => node.unpause());
    },
  },
  {
    name: 'pause for a moment',
    play: async (_cluster, victims, stream, entries) => {
      await each(victims, (node) => node.pause());
      await stream.more(Math.ceil(entries / 4));
      await each(victims, (node) => node.unpause());
    },
  },
  {
    name: 'cut off, until the others have dropped it',
    play: async (cluster, victims, stream, entries) => {
      await cluster.cut(...victims);
      await dropped(cluster, victims);
      await stream.more(entries);
      await cluster.heal(...victims);
    },
  },
  {
    name: 'restart',
    play: async (_cluster, victims, stream, entries) => {
      await each(victims, (node) => node.restart());
      await stream.more(entries);
    },
  },
  {
    name: 'remove and create again, on the same volume',
    play: async (_cluster, victims, stream, entries) => {
      await each(victims, (node) => node.remove());
      await stream.more(entries);
      await each(victims, (node) => node.create());
    },
  },
];

/** Waits until all other nodes have closed their sessions with the victims. */
async function dropped(cluster: DockerCluster, victims: readonly DockerNode[]): Promise<void> {
  const gone = victims.map((node) => node.nodeId);
  for (const node of cluster.nodes.filter((one) => !victims.includes(one))) {
    await waitFor(
      `${node.nodeId} has dropped ${gone.join(', ')}`,
      async () => !(await node.peerIds()).some((id) => gone.includes(id)),
      LIMIT_MS,
    );
  }
}

async function each(nodes: readonly DockerNode[], act: (node: DockerNode) => Promise<unknown>): Promise<void> {
  await Promise.all(nodes.map(act));
}
