import { nodeName } from '../kit/output/format.js';
import type { NetworkView } from './network-view.js';
import { NODE_STYLES, type Style } from './paint.js';

/** The letter and colour of each node. The letters match those on the web page. */
export type Letters = ReadonlyMap<string, { readonly letter: string; readonly style: Style }>;

const UNKNOWN_LETTER = '?';

export function lettersOf({ nodes, letters }: Pick<NetworkView, 'nodes' | 'letters'>): Letters {
  const ids = nodes.map(({ nodeId }) => nodeId);
  for (const { peers } of nodes) for (const { id } of peers) if (id !== null) ids.push(nodeName(id));
  const styled = [...letters.name(ids)].map(
    ([id, { letter, index: place }]) => [id, { letter, style: NODE_STYLES[place % NODE_STYLES.length]! }] as const,
  );
  return new Map(styled);
}

export function letterOf(letters: Letters, nodeId: string): string {
  return letters.get(nodeId)?.letter ?? UNKNOWN_LETTER;
}
