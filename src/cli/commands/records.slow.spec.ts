import { afterEach, beforeEach, expect, it } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { partText } from '../../../test/support/history-rows.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import type { HistoryItem, HistoryOptions } from '../../log/client/history/history.js';
import { MinichainClient } from '../../client/minichain-client.js';
import { prepareEntry } from '../../client/entries/prepare-entry.js';

let rest: RestApp;
let url: string;
let client: MinichainClient;

beforeEach(async () => {
  rest = await startRestApp();
  url = `http://127.0.0.1:${rest.port}`;
  client = new MinichainClient(url);
});
afterEach(() => rest.close());

const minichain = (...args: string[]): ReturnType<typeof run> => run([...args, '--url', url], { width: 80 });

async function records(options: HistoryOptions = {}): Promise<HistoryItem[]> {
  const items: HistoryItem[] = [];
  for await (const item of client.history({ key: 'k' }, { join: true, pageSize: 1, ...options })) items.push(item);
  return items;
}

async function store(...data: string[]): Promise<void> {
  await rest.post('/blocks', { data });
  await rest.post('/mine', { blocks: 1 });
}

it('lists records newest first', async () => {
  await store(partText(1, 1, 'old'), partText(1, 2, 'ne'), partText(2, 2, 'w'), 'other');
  const { out } = await minichain('history', 'k', '--join', '--newest', '--limit', '1', '--json');
  expect(JSON.parse(out)).toMatchObject({ data: 'new', index: 3 });
  expect(await records({ order: 'newest' })).toMatchObject([{ entry: { data: 'new' } }, { entry: { data: 'old' } }]);
  await expect(records({ order: 'newest', follow: true })).rejects.toMatchObject({ code: 'bad-query' });
});

it('loses no record when the client resumes between its parts', async () => {
  await store(partText(1, 2, 'a'), partText(1, 1, 'between'));
  const first = await records();
  expect(first).toMatchObject([{ entry: { data: 'between' } }, { entry: { partial: true } }]);
  await store(partText(2, 2, 'b'));
  const last = (await records({ after: first[0]!.cursor })).at(-1)!;
  expect(last).toMatchObject({ entry: { data: 'ab' } });
  expect(await records({ after: last.cursor })).toEqual([]);
});

it('shows the keys that a record is filed under', async () => {
  await store(partText(1, 1, '{"key":"claimed"}', { key: ['real', ''] }));
  expect((await minichain('history', '--all', '--join')).out).toContain('["real"] {"key":"claimed"}');
  expect((await minichain('history', '--all', '--join', '--csv')).out).toMatch(/,keys\r\n.*,"\[""real""\]"\r\n$/);
});

it('warns about swapped parts', async () => {
  await store(partText(2, 2, 'forged'), partText(1, 2, 'a '), partText(2, 2, 'true'));
  const { out, err } = await minichain('history', 'k', '--join');
  expect(out).toMatch(/a forged\n\^ joined from 2 unsigned parts.*\n\^ disputes the record/s);
  expect(err).toContain('may be forged');
  expect((await minichain('history', 'k', '--join', '--csv')).out).toMatch(
    /,caution,keys\r\n.*"a forged","joined from 2 unsigned.*\r\n.*,"disputes the record [\da-f]{64}/,
  );
});

it('finds text that is escaped, encoded or split between parts', async () => {
  await store(
    partText(1, 1, 'by CORP\\ann'),
    partText(1, 1, JSON.stringify({ user: 'CORP\\bob' })),
    partText(1, 1, btoa('\xff binary'), { encoding: 'base64' }),
    partText(1, 2, 'said "hel'),
  );
  await store(partText(2, 2, 'lo"'));
  for (const text of ['CORP\\ann', 'CORP\\bob', '"user":"CORP', 'binary', '"hello"', 'said']) {
    expect((await minichain('search', text)).out, text).toContain('\n1 hit;');
  }
});

it('finds an entry by its id before one that uses the id as a key', async () => {
  const { id } = await client.submit(prepareEntry('genuine'));
  await store(JSON.stringify({ key: id }));
  expect((await minichain('search', id, '--limit', '1')).out).toContain('genuine');
});

it("labels the writer's time as a claim, beside the time of storing", async () => {
  const { id } = await client.submit(prepareEntry('notice', { timestampMs: Date.UTC(2019, 2, 1) }));
  expect((await minichain('mempool')).out).toContain('claimed time');
  await rest.post('/mine', { blocks: 1 });
  expect((await minichain('tx', id)).out).toMatch(/^stored +(?!2019)\d{4}-.*\nclaimed +2019-03-01.*not checked/m);
});

it('finds text behind JSON escapes, and prints the record', async () => {
  await store(partText(1, 1, String.raw`["M\u00fcller","a\/b","C:\\Users"]`));
  for (const text of ['Müller', 'a/b', 'C:\\Users']) {
    expect((await minichain('search', text)).out, text).toContain('  ["M');
  }
});
