import type { Acknowledgement } from '../../client/answers.js';
import { undefinedIfMissing } from '../../client/minichain-error.js';
import type { NodeTip } from '../../common/chain-words/network-sentence.js';
import { t } from '../../page/model/format.js';
import { home, nodes, nodeTips } from '../../page/model/network.js';
import { watchEntry } from '../../page/model/follow.js';
import { byName } from '../../page/model/node-states.js';
import { request, send } from '../../page/model/rest.js';

export interface LiveNode {
  readonly nodeId: string;
  readonly url: string;
}

/** A block's identity. */
export interface Place {
  readonly hash: string;
  readonly height: number;
}

/** Returns the reachable nodes: the page's own node first, then the others sorted by id. */
export function liveNodes(): readonly LiveNode[] {
  const own = home.peek()?.nodeId;
  const live = nodes.peek().filter(({ link, nodeId }) => link === 'live' && nodeId !== '');
  return live.toSorted((a, b) => Number(b.nodeId === own) - Number(a.nodeId === own) || byName(a, b));
}

/**
 * Returns the node with this id, by default the first reachable one.
 * @throws Error that tells the reader that the node is not running.
 */
export function liveNode(nodeId = liveNodes()[0]?.nodeId ?? home.peek()?.nodeId ?? ''): LiveNode {
  const node = liveNodes().find((live) => live.nodeId === nodeId);
  if (node === undefined) throw new Error(t('learn.down', { nodes: [nodeId] }));
  return node;
}

export function namesOf(some: readonly LiveNode[]): string[] {
  return some.map(({ nodeId }) => nodeId);
}

/**
 * Posts an entry to this node and tracks its propagation.
 * @returns the entry's id.
 * @throws MinichainError
 */
export async function postTo({ url }: LiveNode, data: string): Promise<string> {
  const { id } = (await send(url, 'POST /blocks', { body: { data } })) as Acknowledgement;
  watchEntry(id, data);
  return id;
}

/**
 * @returns the last of the new blocks.
 * @throws MinichainError, or an Error if the node has stopped mining.
 */
export async function mineAt({ url }: LiveNode, blocks = 1): Promise<Place> {
  const last = (await send(url, 'POST /mine', { body: { blocks } })).blocks[blocks - 1];
  if (last === undefined) throw new Error(t('learn.disagree'));
  return { hash: last.hash, height: last.index };
}

/**
 * Returns the block in the node's active chain that contains the entry, or undefined if there is none.
 * @throws MinichainError
 */
export async function readBlockOf({ url }: LiveNode, id: string): Promise<Place | undefined> {
  const status = await request(url, 'GET /transactions/:id', { params: { id } }).catch(undefinedIfMissing);
  return status?.block == null ? undefined : { hash: status.block.hash, height: status.block.index };
}

/** Like `readBlockOf`, but also returns undefined if the node does not respond. */
export function blockOf(node: LiveNode, id: string): Promise<Place | undefined> {
  return readBlockOf(node, id).catch(() => undefined);
}

/**
 * Returns the block of an entry that has been mined.
 * @throws Error if the node has gone since, or has changed its branch.
 */
export async function minedBlockOf(node: LiveNode, id: string): Promise<Place> {
  const block = await blockOf(liveNode(node.nodeId), id);
  if (block === undefined) throw new Error(t('learn.disagree'));
  return block;
}

export interface Branch {
  readonly tip: string;
  readonly height: number;
  readonly work: bigint;
}

/**
 * Asks the node for its active chain. Explanations use this instead of the tip shown on the page, which can be a block
 * behind.
 * @throws MinichainError
 */
export async function branchOf({ url }: LiveNode): Promise<Branch> {
  const { tip, height, chainWork } = await request(url, 'GET /status', {});
  return { tip, height, work: BigInt(`0x${chainWork}`) };
}

/** Returns the first of the branches with the most work. There must be at least one. */
export function bestOf(branches: readonly Branch[]): Branch {
  return branches.reduce((one, other) => (other.work > one.work ? other : one));
}

/** Reports whether several different branches have the most work, so that only a further block can decide. */
export function isTie(branches: readonly Branch[]): boolean {
  const best = branches.filter(({ work }) => branches.every((other) => other.work <= work));
  return new Set(best.map(({ tip }) => tip)).size > 1;
}

/** Returns the tips that the page shows for the reachable nodes, including peers outside the lab. */
export function shownTips(): NodeTip['tip'][] {
  return nodeTips.peek().flatMap(({ isDown, tip }) => (isDown ? [] : [tip]));
}

/** Reports whether all reachable nodes shown on the page have the same tip. */
export function agree(): boolean {
  const tips = shownTips();
  return tips.every((tip) => tip !== undefined && tip.hash === tips[0]?.hash);
}

/** Reports whether all nodes have the same tip and have each of these entries in a block. */
export async function isMinedEverywhere(...ids: readonly string[]): Promise<boolean> {
  if (!agree()) return false;
  const found = await Promise.all(liveNodes().flatMap((node) => ids.map((id) => blockOf(node, id))));
  return found.every((block) => block !== undefined) && agree();
}

/** Returns the height of the node's tip, as shown on the page. */
export function heightOf({ nodeId }: LiveNode): number {
  return nodeTips.peek().find((node) => node.nodeId === nodeId)?.tip?.height ?? 0;
}
