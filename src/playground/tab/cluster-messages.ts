// The messages between the page and the cluster's worker, and between that worker and the nodes' workers.
import type { NodeConfig } from '../../node/base/config/node-config.js';
import type { ChildEnd } from '../cluster/child-node.js';
import type { Frame } from './wire.js';

export interface StartCluster {
  readonly kind: 'start-cluster';
  /** The source of the workers' script, from which the cluster starts the nodes. */
  readonly script: string;
  /** SQLite's WebAssembly. */
  readonly sqlite: ArrayBuffer;
}

export interface StartNode {
  readonly kind: 'start-node';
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

export type ToCluster = StartCluster | Framed | Visibility;
export type FromCluster = Framed | { readonly kind: 'up' } | { readonly kind: 'failed'; readonly reason: string };

export type ToNodeWorker =
  | StartNode
  | Framed
  | Visibility
  | Lab
  | { readonly kind: 'signal'; readonly signal: NodeJS.Signals };
export type FromNodeWorker =
  | Framed
  | Lab
  | { readonly kind: 'ended'; readonly end: ChildEnd; readonly database: Uint8Array };
