import { pollStatus, probe } from './connection.js';
import { MEMPOOL_PAGE } from './node-feed.js';
import { change, HOME_URL, nodes, states } from './node-states.js';
import { request } from './rest.js';
import { showsLog } from './view.js';
import type { EntryEvent } from './wire.js';

/**
 * Refreshes in progress, keyed by what is fetched (`mempool` or `peers`) and the node's URL. At most one request per
 * key is in flight; `again` means that another must follow.
 */
const refreshing = new Map<string, 'once' | 'again'>();

export async function refresh(url: string, part: 'mempool' | 'peers'): Promise<void> {
  const key = `${part} ${url}`;
  if (refreshing.has(key)) {
    refreshing.set(key, 'again');
    return;
  }
  refreshing.set(key, 'once');
  try {
    if (part === 'peers') change(url, { peers: (await request(url, 'GET /peers', {})).peers });
    else change(url, { mempool: await request(url, 'GET /mempool', { query: { limit: MEMPOOL_PAGE } }) });
  } catch {
    // Ignore the error, because the event stream already detects an unresponsive node.
  }
  const again = refreshing.get(key) === 'again';
  refreshing.delete(key);
  if (again) await refresh(url, part);
}

/** Polls the values that no event reports, such as hash rates and latencies. For the log view, it polls the whole status. */
export async function refreshFigures(): Promise<void> {
  for (const { url, link } of nodes.value) if (link !== 'live') probe(url);
  await Promise.all(
    nodes.value
      .filter(({ link, url }) => link === 'live' && (url === HOME_URL || !showsLog.peek()))
      .map(async ({ url }) => {
        const status = await pollStatus(url);
        const state = states.value.get(url)!;
        if (showsLog.peek()) {
          if (status !== undefined) change(url, { status, tip: { hash: status.tip, height: status.height } });
          return;
        }
        // Leave the height and tip unchanged, because they must match what the page has drawn.
        if (status !== undefined && state.status !== undefined) {
          const { mining, mempool, sync, uptimeSeconds, members, voters, memberList, problems, health } = status;
          const figures = { mining, mempool, sync, uptimeSeconds, members, voters, memberList, problems, health };
          change(url, { status: { ...state.status, ...figures, chainAhead: status.chainAhead } });
        }
        await refresh(url, 'peers');
      }),
  );
}

/** If an event lists more entries than this, the page fetches the whole mempool instead of each entry. */
const FEW_ENTRIES = 8;

/** Number of `confirmed` entry events received, by node URL. */
const confirmedEvents = new Map<string, number>();

/**
 * Fetches new entries one by one and adds them to the displayed mempool, where they stay until their block is drawn.
 * Fetching the whole mempool instead would miss entries that have already been mined.
 */
export async function drawEntries(url: string, { state, count, ids }: EntryEvent): Promise<void> {
  const confirmedBefore = confirmedEvents.get(url) ?? 0;
  if (state === 'confirmed') confirmedEvents.set(url, confirmedBefore + 1);
  if (state === 'confirmed' || count > FEW_ENTRIES) return refresh(url, 'mempool');
  const answers = ids.map((id) => request(url, 'GET /transactions/:id', { params: { id } }).catch(() => undefined));
  const fresh = (await Promise.all(answers)).filter((entry) => entry !== undefined);
  if ((confirmedEvents.get(url) ?? 0) !== confirmedBefore) return refresh(url, 'mempool');
  const { mempool } = states.value.get(url)!;
  const known = new Set(mempool.entries.map(({ id }) => id));
  const added = fresh.filter(({ id }) => !known.has(id));
  const transactions = mempool.transactions + added.length;
  change(url, { mempool: { transactions, entries: [...mempool.entries, ...added] } });
}
