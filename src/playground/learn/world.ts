import { home, nodes, nodeTips } from '../../page/model/network.js';
import { watchEntry } from '../../page/model/follow.js';
import { ask, send } from '../../page/model/rest.js';

/** A node that answers. */
export interface Member {
  readonly nodeId: string;
  readonly url: string;
}

/** The nodes that answer, the one of this page first, the others by name. */
export function members(): readonly Member[] {
  const own = home.peek()?.nodeId;
  const live = nodes.peek().filter(({ link, nodeId }) => link === 'live' && nodeId !== '');
  return live.toSorted((a, b) => Number(b.nodeId === own) - Number(a.nodeId === own) || byName(a, b));
}

function byName(a: Member, b: Member): number {
  return a.nodeId.localeCompare(b.nodeId, 'en', { numeric: true });
}

export function namesOf(some: readonly Member[]): string[] {
  return some.map(({ nodeId }) => nodeId);
}

/** Posts an entry to this node, and notes how it travels. @returns its id. @throws MinichainError */
export async function postTo({ url }: Member, data: string): Promise<string> {
  const { id } = await send<{ readonly id: string }>('POST', `${url}/blocks`, { data });
  watchEntry(id, data);
  return id;
}

/** @throws MinichainError */
export async function mineAt({ url }: Member, blocks = 1): Promise<void> {
  await send('POST', `${url}/mine`, { blocks });
}

/** The block of a node's active chain that holds the entry; undefined while none does, or the node does not answer. */
export async function blockOf({ url }: Member, id: string): Promise<{ hash: string; height: number } | undefined> {
  const status = await ask(url, 'GET /transactions/:id', { params: { id } }).catch(() => undefined);
  return status?.block == null ? undefined : { hash: status.block.hash, height: status.block.index };
}

/** Do all nodes that the page draws stand on one block? */
export function agree(): boolean {
  const up = nodeTips.peek().filter(({ isDown }) => !isDown);
  return up.every(({ tip }) => tip !== undefined && tip.hash === up[0]!.tip?.hash);
}

/** Do all nodes agree, with each of these entries in a block? */
export async function isSettled(...ids: readonly string[]): Promise<boolean> {
  if (!agree()) return false;
  const found = await Promise.all(members().flatMap((node) => ids.map((id) => blockOf(node, id))));
  return found.every((block) => block !== undefined) && agree();
}

/** The height on which a node stands, as the page draws it. */
export function heightOf({ nodeId }: Member): number {
  return nodeTips.peek().find((node) => node.nodeId === nodeId)?.tip?.height ?? 0;
}
