/** Divides nodes into parts. Within a part, every node can reach every other one over links. */
export function partsOf(ids: readonly string[], isLinked: (one: string, other: string) => boolean): string[][] {
  const parts: string[][] = [];
  for (const first of ids) {
    if (parts.some((part) => part.includes(first))) continue;
    const reached = new Set([first]);
    // The loop also visits the ids that it adds.
    for (const one of reached) for (const other of ids) if (isLinked(one, other)) reached.add(other);
    parts.push(ids.filter((id) => reached.has(id)));
  }
  return parts;
}
