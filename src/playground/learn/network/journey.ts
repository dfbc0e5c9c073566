import { momentOf } from '../../map/page/moment.js';
import type { BlockPath } from '../../messages/block-path.js';

/** A block's way to all nodes, in the figures that the map shows at the end of its replay. */
export interface Journey {
  /** The most hops that any node needed. */
  readonly hops: number;
  readonly copies: number;
  readonly needless: number;
}

/**
 * Returns undefined while a node lacks the block, or a copy is on its way.
 * @param isLinked whether two nodes still have their link. A copy on a link that has ended will never arrive.
 */
export function journeyOf(path: BlockPath, isLinked: (one: string, other: string) => boolean): Journey | undefined {
  const { travelling, arrived } = momentOf(path, 1, new Map());
  const hops = path.nodes.flatMap((node) => node.hops ?? []);
  if (hops.length < path.nodes.length || travelling.some(({ copy }) => isLinked(copy.from, copy.to))) return undefined;
  const needless = arrived.filter(({ outcome }) => outcome === 'needless').length;
  return { hops: Math.max(...hops), copies: arrived.length, needless };
}
