import type { Entry } from '../../src/consensus/transaction.js';
import type { EntryChoices, ListedEntry } from '../../src/node/core/mempool/intake/entry-maker.js';
import type { MempoolService } from '../../src/node/core/mempool/mempool.service.js';

/** Makes entries and stores all of them or none, as a post of a list does. */
export async function postAll(
  mempool: MempoolService,
  data: readonly (string | ListedEntry)[],
  choices?: EntryChoices,
  caller?: AbortSignal,
): Promise<Entry[]> {
  const items = data.map((item) => (typeof item === 'string' ? { ...choices, data: item } : item));
  const entries = await mempool.maker.fromList(items, caller);
  await mempool.post(entries);
  return entries;
}
