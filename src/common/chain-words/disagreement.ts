import { partsOf } from '../text/parts.js';

/**
 * Why nodes are on different branches. In a `split`, links are cut or missing. In a `tie`, the nodes are connected and
 * the branches have equal work. `fork` claims no cause: blocks may be on their way, or a node may refuse a branch.
 * With `rules`, a node has said that its own rule forbids another node's chain, which no amount of work can change.
 */
export type Disagreement = 'split' | 'tie' | 'fork' | 'rules';

export interface Evidence {
  /** Whether some nodes cannot reach the others. */
  readonly isApart: boolean;
  /** The chain work at the tip of each branch, in hex. Undefined where it is not known. */
  readonly works: readonly (string | undefined)[];
}

export function disagreementOf({ isApart, works }: Evidence): Disagreement {
  if (isApart) return 'split';
  return works.every((work) => work !== undefined && work === works[0]) ? 'tie' : 'fork';
}

export interface LinkedNode {
  readonly nodeId: string;
  readonly isDown: boolean;
  /** The ids of its connected peers. Undefined for a node that is known only from another node's list of peers. */
  readonly peerIds?: readonly string[] | undefined;
}

/**
 * Reports whether some responding nodes certainly cannot reach the others. A slow link is still a link. A node that is
 * down neither forms a side nor passes blocks on, and a node whose peers are unknown may be linked to any like it.
 */
export function areApart(nodes: readonly LinkedNode[]): boolean {
  const down = new Set(nodes.filter(({ isDown }) => isDown).map(({ nodeId }) => nodeId));
  const asked = nodes.filter(({ isDown, peerIds }) => !isDown && peerIds !== undefined);
  const links = asked.flatMap(({ nodeId, peerIds = [] }) =>
    peerIds.filter((id) => !down.has(id)).map((id) => [nodeId, id]),
  );
  const unknown = links.flat().filter((id) => !asked.some(({ nodeId }) => nodeId === id));
  const groups = [...links, unknown];
  const ids = [...new Set([...asked.map(({ nodeId }) => nodeId), ...unknown])];
  return partsOf(ids, (one, other) => groups.some((group) => group.includes(one) && group.includes(other))).length > 1;
}

export function connectedIds(peers: readonly { readonly id: string | null; readonly connected: boolean }[]): string[] {
  return peers.flatMap(({ id, connected }) => (connected && id !== null ? [id] : []));
}
