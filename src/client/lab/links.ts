/** The ids of two nodes. A link has no direction. */
export type Link = readonly [string, string];

/** Returns each link that these nodes could have, once. */
export function possibleLinks(nodeIds: readonly string[]): Link[] {
  return nodeIds.flatMap((one, i) => nodeIds.slice(i + 1).map((other): Link => [one, other]));
}

export function neighboursOf(links: readonly Link[], nodeId: string): string[] {
  return links.flatMap(([one, other]) => (one === nodeId ? other : other === nodeId ? one : []));
}

export function joins([one, other]: Link, a: string, b: string | undefined): boolean {
  return (one === a && other === b) || (one === b && other === a);
}
