// The messages between the page and the cluster's worker, and between that worker and the nodes' workers.
import type { NodeConfig } from '../../node/base/config/node-config.js';
import type { ChildEnd } from '../cluster/child-node.js';
import type { Frame } from './wire.js';

export interface StartCluster {
  readonly kind: 'start-cluster';
  /** SQLite's WebAssembly. */
  readonly sqlite: ArrayBuffer;
}

/** The page passes this to a new worker. In WebKit, a worker cannot start another one if the file is opened from disk. */
export interface StartNode {
  readonly kind: 'start-node';
  /** Carries all further messages between the cluster and the node. */
  readonly port: MessagePort;
  readonly config: NodeConfig;
  readonly sqlite: ArrayBuffer;
  readonly keySeed: Uint8Array;
  /** The database as the node's previous worker left it. */
  readonly database: Uint8Array | undefined;
}

type Framed = { readonly kind: 'frame'; readonly frame: Frame };
type Visibility = { readonly kind: 'visibility'; readonly isHidden: boolean };
/** What a node's process and its parent would send over their IPC channel. */
type Lab = { readonly kind: 'lab'; readonly message: unknown };

export type ToCluster =
  | StartCluster
  | Framed
  | Visibility
  | { readonly kind: 'node-failed'; readonly nodeId: string; readonly reason: string };
export type FromCluster =
  | Framed
  | StartNode
  | { readonly kind: 'end-node'; readonly nodeId: string }
  | { readonly kind: 'up' }
  | { readonly kind: 'failed'; readonly reason: string };

export type ToNodeWorker = Framed | Visibility | Lab | { readonly kind: 'signal'; readonly signal: NodeJS.Signals };
export type FromNodeWorker =
  | Framed
  | Lab
  | { readonly kind: 'ended'; readonly end: ChildEnd; readonly database: Uint8Array };
