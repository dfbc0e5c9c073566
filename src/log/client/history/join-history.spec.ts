import { expect, it } from 'vitest';
import { serve, type Route } from '../../../../test/support/cli-rig.js';
import { historyPage, historyRow, pageRoute, partText, undoneAbove } from '../../../../test/support/history-rows.js';
import type { HistoryItem } from './history.js';
import { MinichainClient } from '../../../client/minichain-client.js';

async function read(routes: Record<string, Route>, after?: string): Promise<HistoryItem[]> {
  const client = new MinichainClient(await serve(routes));
  const items: HistoryItem[] = [];
  for await (const item of client.history({}, { join: true, pageSize: 1_000, after })) items.push(item);
  return items;
}

it('recovers a record whose last part was undone while the reader was stopped', async () => {
  const minedAgain = historyRow(12, partText(2, 2, 'b'));
  const routes = {
    [pageRoute()]: historyPage([historyRow(9, 'plain'), historyRow(10, partText(1, 2, 'a')), minedAgain]),
    [pageRoute('c11')]: undoneAbove(10),
    [pageRoute('fork')]: historyPage([minedAgain]),
  };
  expect(await read(routes, 'c11')).toMatchObject([
    { type: 'undone', cursor: 'c9' },
    { entry: { data: 'ab' }, cursor: 'c12' },
  ]);
});

it('advances the cursor although some orphan part is always waiting', async () => {
  const rows = [1, 2, 3, 4].map((seq) => historyRow(seq, partText(1, 2, 'a', { seq }), { time: seq * 86_000 }));
  const items = await read({ [pageRoute()]: historyPage(rows) });
  expect(items.map(({ cursor }) => cursor)).toEqual(['c1', 'c2', 'c2', 'c2']);
});

it('never puts the cursor between the parts of a joined record', async () => {
  const texts = ['plain', partText(1, 2, 'a'), partText(1, 2, 'x', { seq: 2 }), partText(2, 2, 'b')];
  const items = await read({ [pageRoute()]: historyPage(texts.map((text, at) => historyRow(at, text))) });
  expect(items.map(({ cursor }) => cursor)).toEqual(['c0', 'c0', 'c0']);
});
