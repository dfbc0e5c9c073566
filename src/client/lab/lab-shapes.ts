import { neighboursOf, type Link } from './links.js';

export const SHAPES = ['line', 'ring', 'star', 'free'] as const;
export type ShapeName = (typeof SHAPES)[number];

/**
 * Returns the links that a shape allows, each once. Returns undefined for `free`, in which discovery decides.
 * @param nodeIds all nodes of the cluster in its order, including those that are down. The first is a star's centre.
 */
export function linksOfShape(name: ShapeName, nodeIds: readonly string[]): Link[] | undefined {
  if (name === 'free') return undefined;
  const links = nodeIds.slice(1).map((nodeId, i): Link => [nodeIds[name === 'star' ? 0 : i]!, nodeId]);
  // A ring of two would have the same link twice.
  return name === 'ring' && nodeIds.length > 2 ? [...links, [nodeIds.at(-1)!, nodeIds[0]!]] : links;
}

/** Returns the nodes with which a shape links `nodeId`, or undefined for `free`. */
export function neighboursIn(name: ShapeName, nodeIds: readonly string[], nodeId: string): string[] | undefined {
  const links = linksOfShape(name, nodeIds);
  return links && neighboursOf(links, nodeId);
}
