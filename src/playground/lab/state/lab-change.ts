import type { LabLimit, LinkRequest, MiningRequest } from '../in-node/lab-schemas.js';
import type { Groups, Race, Shape } from './lab-state.js';

/** Node ids, or all nodes, including those that are down or added later. */
export type Nodes = readonly string[] | 'all';

/** A change with a lease is undone when that lease is no longer renewed. */
export type LabChange = { readonly lease?: string | undefined } & (
  | { readonly kind: 'partition'; readonly groups: Groups; readonly seconds: number }
  /** Without `fault`, it restores the link. */
  | { readonly kind: 'link'; readonly nodeId: string; readonly peerId: string; readonly fault: LinkRequest | undefined }
  | ({ readonly kind: 'shape' } & Shape)
  | ({ readonly kind: 'shares'; readonly height: number } & Race)
  | ({ readonly kind: 'mining'; readonly nodes: Nodes } & Omit<MiningRequest, 'all' | 'nodes'>)
  | { readonly kind: 'limit'; readonly nodes: Nodes; readonly limit: LabLimit | null }
  /** Notes that a node has been killed, stopped or paused. */
  | { readonly kind: 'down'; readonly nodeId: string; readonly seconds: number | undefined }
  | { readonly kind: 'guests'; readonly hostId: string | undefined }
  /** 'own' makes the lease the lab's owner, and ends the lease of the former one. 'end' ends the lease now. */
  | { readonly kind: 'renew' | 'own' | 'end'; readonly lease: string }
  | { readonly kind: 'heal' | 'reset' }
);

export function isAmong(nodes: Nodes, nodeId: string): boolean {
  return nodes === 'all' || nodes.includes(nodeId);
}

/** Returns the nodes whose settings a change, or another cause of a new state, concerns. */
export function nodesOf(cause: { readonly kind: string; readonly nodes?: Nodes; readonly nodeId?: string }): Nodes {
  return cause.nodes ?? (cause.nodeId === undefined ? 'all' : [cause.nodeId]);
}
