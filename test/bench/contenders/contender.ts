/** Timestamps of one block or entry on its way from node 1 to node 2, in ms from performance.now(). */
export interface Delivery {
  readonly requestedMs: number;
  /** Time at which node 1 responded. */
  readonly respondedMs: number;
  /** Time at which node 2 had the block or entry. */
  readonly arrivedMs: number;
}

/** Three local nodes of one implementation. Every contender runs the same workload. */
export interface Contender {
  readonly name: string;
  /** Launches the nodes, and resolves when each node is connected to the other two. */
  launch(): Promise<void>;
  /** Returns the resident memory of node 1, in MiB. */
  residentMiB(): Promise<number>;
  /** Sets up what the methods below need, such as funds or connections. Call it after `launch`. */
  prepare(): Promise<void>;
  /** Mines one block on node 1. */
  mineOne(): Promise<Delivery>;
  /** Posts an entry to node 1. */
  postOne(): Promise<Delivery>;
  /**
   * Posts `count` entries to node 1, one per request.
   * @returns entries per second.
   */
  postMany(count: number, connections: number): Promise<number>;
  /** Stops all nodes. Their data directories are not removed. */
  stop(): Promise<void>;
}
