import type { ActivityItem } from '../../client/answers.js';
import { parseWallet } from '../../client/payments/wallets.js';
import { newestActivity } from '../../common/text/search.js';
import { homeUrl } from '../model/network.js';
import { request } from '../model/rest.js';
import { namedWallets, nodeIds, rememberName } from './names.js';
import { liveNodes, TIMEOUT_MS } from './wallet-sides.js';

/** Each other node is asked for drops among this many of its newest items. */
const ITEMS_FOR_DROPS = 25;
const MAX_PAGE_ITEMS = 100;

/** Reads the newest items of a wallet's activity. @throws MinichainError */
export function readActivity(url: string, key: string, items: number): Promise<ActivityItem[]> {
  const limit = Math.min(items, MAX_PAGE_ITEMS);
  return newestActivity(
    (page) =>
      request(
        url,
        'GET /wallets/:key/activity',
        { params: { key }, query: { ...page, limit } },
        { timeoutMs: TIMEOUT_MS },
      ),
    items,
  );
}

/** After a split, only the nodes of the losing side know the payments that were dropped there. */
export async function readOthersDrops(key: string): Promise<ActivityItem[]> {
  const others = liveNodes().filter(({ url }) => url !== homeUrl());
  const lists = await Promise.all(others.map(({ url }) => readActivity(url, key, ITEMS_FOR_DROPS).catch(() => [])));
  const drops = lists.flat().filter(({ status }) => status === 'dropped');
  return [...new Map(drops.map((drop) => [drop.id, drop])).values()];
}

/**
 * Returns the key of the wallet that a search names. Nearly every word is a valid name, so a name that the page does
 * not know yet counts only if its wallet has some activity. The page then remembers the name.
 * @throws MinichainError
 */
export async function findWallet(query: string): Promise<string | undefined> {
  const named = namedWallets.value.find(({ name }) => name.toLowerCase() === query.toLowerCase());
  if (named !== undefined) return named.key;
  const wallet = parseWallet(query, nodeIds.value);
  if (wallet.kind === 'none') return undefined;
  const isUsed =
    (await readActivity(homeUrl(), wallet.key, 1)).length > 0 || (await readOthersDrops(wallet.key)).length > 0;
  if (!isUsed) return undefined;
  if (wallet.kind === 'practice') rememberName(query.toLowerCase());
  return wallet.key;
}
