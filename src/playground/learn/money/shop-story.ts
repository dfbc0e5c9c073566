// Works out whether the shop has been cheated. It asks the nodes, so a reload gives the same answer.
import type { ActivityPage, TransactionStatus } from '../../../client/answers.js';
import { sumOf } from '../../../consensus/coins/money.js';
import { blocks } from '../../../page/model/network.js';
import { request } from '../../../page/model/rest.js';
import { branchOf, type LiveNode } from '../world.js';
import { keyOf, statusOf } from './purse.js';

/** Bounds the requests: the shop's payments, the side blocks and the ancestors of a payment that are looked at. */
const LIMIT = 8;

type Outcome =
  | { readonly kind: 'pending' | 'paid' | 'kept' | 'lost' }
  | { readonly kind: 'split'; readonly nodeIds: readonly string[] }
  | { readonly kind: 'unconfirmed' | 'repaid'; readonly rival: TransactionStatus }
  | {
      readonly kind: 'cheated';
      readonly rival: TransactionStatus;
      readonly height: number;
      readonly lossCents: number;
    };

export type ShopStory = Outcome & { readonly payment: TransactionStatus };

/** Returns the ids of the shop's latest payments. */
export async function readShopPayments(nodes: readonly LiveNode[]): Promise<string[]> {
  const items = (await Promise.all(nodes.map((node) => activityAt(node, keyOf('shop'))))).flat();
  const received = items.filter(({ kind }) => kind === 'received');
  return [...new Set(received.map(({ id }) => id))];
}

/**
 * Returns a payment that cheated the shop, or else the fate of the shop's latest payment.
 * @param earlierIds the payments of earlier attempts, which do not count.
 */
export async function readShopStory(
  nodes: readonly LiveNode[],
  earlierIds: readonly string[],
): Promise<ShopStory | undefined> {
  const ids = (await readShopPayments(nodes)).filter((id) => !earlierIds.includes(id)).slice(0, LIMIT);
  const stories = await Promise.all(ids.map((id) => storyOf(id, nodes)));
  return stories.find((story) => story?.kind === 'cheated') ?? stories[0];
}

async function storyOf(id: string, nodes: readonly LiveNode[]): Promise<ShopStory | undefined> {
  const statuses = await Promise.all(nodes.map((node) => statusOf(node, id)));
  const payment = statuses.find((status) => status !== undefined);
  if (payment === undefined) return undefined;
  const where = (wanted: TransactionStatus['status']): LiveNode[] =>
    nodes.filter((_, i) => statuses[i]?.status === wanted);
  const confirming = where('confirmed');
  if (confirming.length === nodes.length) {
    const ofPayer = (await Promise.all(nodes.map((node) => activityAt(node, payment.payer!)))).flat();
    return { payment, kind: ofPayer.some(({ conflictsWith }) => conflictsWith === id) ? 'kept' : 'paid' };
  }
  if (confirming.length > 0) return { payment, kind: 'split', nodeIds: confirming.map(({ nodeId }) => nodeId) };
  if (where('pending').length > 0) return { payment, kind: 'pending' };

  const droppers = where('dropped');
  const rival = (await Promise.all(droppers.map((node) => rivalOf(node, id)))).find((found) => found !== undefined);
  if (rival === undefined) return { payment, kind: 'lost' };
  const lossCents = centsForShop(payment) - centsForShop(rival);
  if (lossCents <= 0) return { payment, kind: 'repaid', rival };
  const height = (await Promise.all(droppers.map((node) => undoneHeightOf(node, id)))).find((at) => at !== undefined);
  return height === undefined
    ? { payment, kind: 'unconfirmed', rival }
    : { payment, kind: 'cheated', rival, height, lossCents };
}

/** Returns the confirmed payment that has replaced this one, or one that it depends on. */
async function rivalOf(node: LiveNode, id: string, depth = 0): Promise<TransactionStatus | undefined> {
  const dropped = await statusOf(node, id);
  if (dropped?.status !== 'dropped' || depth === LIMIT) return undefined;
  if (dropped.conflictsWith) {
    const rival = await statusOf(node, dropped.conflictsWith);
    return rival?.status === 'confirmed' ? rival : undefined;
  }
  for (const input of dropped.inputs?.slice(0, LIMIT) ?? []) {
    const parent = await statusOf(node, input.id);
    if (parent?.status === 'dropped') return rivalOf(node, parent.id, depth + 1);
  }
  return undefined;
}

/** Returns the height of the side block that holds the payment. Its miner, at least, had confirmed the payment. */
async function undoneHeightOf(node: LiveNode, id: string): Promise<number | undefined> {
  const active = new Set(blocks.chainFrom((await branchOf(node)).tip));
  const side = blocks
    .all()
    .filter((block) => block.payments && block.receivedMs.has(node.nodeId) && !active.has(block));
  for (const { hash, height } of side.toSorted((a, b) => b.height - a.height).slice(0, LIMIT)) {
    const { transactions } = await request(node.url, 'GET /blocks/:id', { params: { id: hash }, query: {} });
    if (transactions.some((transaction) => transaction.id === id)) return height;
  }
  return undefined;
}

function centsForShop({ outputs = [] }: TransactionStatus): number {
  const shop = keyOf('shop');
  return sumOf(outputs.filter(({ owner }) => owner === shop));
}

async function activityAt({ url }: LiveNode, key: string): Promise<ActivityPage['items']> {
  return (await request(url, 'GET /wallets/:key/activity', { params: { key }, query: { limit: LIMIT } })).items;
}
