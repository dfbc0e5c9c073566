/** A node's limit on the entries and payments in a block, as GET /lab reports it. */
export interface Limit {
  readonly max: number;
  readonly fromHeight: number;
  readonly breakAway: boolean;
}

export interface LimitWish {
  readonly max: number;
  readonly breakAway?: boolean | undefined;
}

export interface NodeWithLimit {
  readonly nodeId: string;
  readonly height: number;
  readonly limit?: Limit | undefined;
}

export type LimitPlan =
  | { readonly kind: 'ready'; readonly limit: Limit }
  /** These nodes would follow the large block, so there would be no hard fork. They need the limit first. */
  | { readonly kind: 'others-lack-limit'; readonly nodeIds: readonly string[] }
  /** All nodes were chosen, which leaves none to break away from. */
  | { readonly kind: 'no-others' };

/**
 * Chooses the one height from which the chosen nodes apply a limit. Nodes that each took their own next height could
 * disagree about a block in between. `nodes` are all nodes of the lab that respond, including the chosen ones.
 */
export function planLimit(chosenIds: readonly string[], wish: LimitWish, nodes: readonly NodeWithLimit[]): LimitPlan {
  const { max, breakAway = false } = wish;
  const ready = (fromHeight: number): LimitPlan => ({ kind: 'ready', limit: { max, fromHeight, breakAway } });
  const startOf = ({ limit }: NodeWithLimit): number | undefined =>
    limit?.max === max && limit.breakAway === breakAway ? limit.fromHeight : undefined;
  const aboveTips = Math.max(0, ...nodes.map(({ height }) => height)) + 1;

  if (!breakAway) {
    // Repeating a wish must not move its height, which would pardon the blocks that were refused.
    const [start, ...later] = nodes.filter(({ nodeId }) => chosenIds.includes(nodeId)).map(startOf);
    return ready(start !== undefined && later.every((other) => other === start) ? start : aboveTips);
  }

  const others = nodes.filter(({ nodeId }) => !chosenIds.includes(nodeId));
  if (others.length === 0) return { kind: 'no-others' };
  const lacking = others.filter(({ limit }) => limit?.max !== max);
  if (lacking.length > 0) return { kind: 'others-lack-limit', nodeIds: lacking.map(({ nodeId }) => nodeId) };
  // A node joins those that have already broken away. Otherwise the large block must fall under the others' limit.
  const begun = nodes.map(startOf).find((start) => start !== undefined);
  return ready(begun ?? Math.max(aboveTips, ...others.map(({ limit }) => limit?.fromHeight ?? 0)));
}
