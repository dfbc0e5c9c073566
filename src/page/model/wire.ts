import type {
  EntryEvent,
  FeedEvent,
  Forks,
  MempoolPage,
  PeerEvent,
  Peers,
  Status,
  TipEvent,
  TreeBlock,
} from '../../client/answers.js';

export type { EntryEvent, Forks, PeerEvent, TipEvent };
export interface Tree extends Forks {
  /** The request's limit, if the node has left out the heights below `from` to meet it. */
  readonly cutByLimit?: number;
}
export type ForkBlock = TreeBlock;
export type BlockRef = Forks['tip'];
export type Reorg = NonNullable<TipEvent['reorg']>;
export type PeerRow = Peers['peers'][number];
export type Entry = MempoolPage['entries'][number];
/** An event from GET /events, except `reset`, which NodeFeed handles itself. */
export type NodeEvent = Exclude<FeedEvent, { type: 'reset' }>;

export interface Snapshot {
  readonly status: Status;
  readonly peers: readonly PeerRow[];
  readonly mempool: MempoolPage;
  readonly forks: Tree;
}
