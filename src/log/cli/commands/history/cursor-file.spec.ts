import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { HASH, ID, STATUS, run, serve, type Route } from '../../../../../test/support/cli-rig.js';
import { historyPage, historyRow, pageRoute, partText, undoneAbove } from '../../../../../test/support/history-rows.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';

let routes: Record<string, Route>;
let url: string;
let file: string;

const history = (...flags: string[]): ReturnType<typeof run> =>
  run(['history', '--url', url, '--cursor', file, ...flags]);

async function rows(...flags: string[]): Promise<unknown> {
  const { code, out, err } = await history('--all', '--json', ...flags);
  expect(code, err).toBe(0);
  return JSON.parse(`[${out.trim().replaceAll('\n', ',')}]`);
}

beforeEach(async () => {
  routes = {
    'GET /status': () => ({ body: { ...STATUS, final: { height: 1, hash: HASH } } }),
    [pageRoute()]: historyPage([historyRow(1, 'one')]),
    [pageRoute('c1')]: historyPage([historyRow(2, 'two')]),
    [pageRoute('c2')]: historyPage([]),
  };
  url = await serve(routes);
  file = join(temporaryDirectory(), 'cursor');
});

it('starts from an empty file, continues, and succeeds when nothing is new', async () => {
  writeFileSync(file, '\n');
  expect([await rows(), await rows(), await rows()]).toMatchObject([[{ data: 'one' }], [{ data: 'two' }], []]);
});

it('prints the heading of CSV once, even if the first run finds nothing', async () => {
  routes[pageRoute()] = historyPage([]);
  expect((await history('--all', '--csv')).out).toContain('time_utc');
  routes[pageRoute()] = historyPage([historyRow(1, 'one')]);
  expect((await history('--all', '--csv')).out).toMatch(/^2026.*"one"\r\n$/);
});

it('stays before an entry that is not final', async () => {
  routes[pageRoute()] = historyPage([historyRow(1, 'one'), historyRow(2, 'two', { final: false })]);
  expect([await rows('--final'), await rows('--final')]).toMatchObject([[{ data: 'one' }], [{ data: 'two' }]]);
});

it.each([
  [[], false],
  [['--follow'], true],
])('saves the pages before a failure only when following: %j', async (flags, isSaved) => {
  routes[pageRoute()] = historyPage([historyRow(1, 'one')], 'missing');
  expect((await history('--all', ...flags)).code).toBe(1);
  expect(existsSync(file)).toBe(isSaved);
});

it('joins across runs, and again after the last part was undone', async () => {
  routes[pageRoute()] = historyPage([historyRow(1, partText(1, 2, 'a'))]);
  routes[pageRoute('c1')] = historyPage([historyRow(2, partText(2, 2, 'b'))]);
  expect([await rows('--join'), await rows('--join')]).toMatchObject([[], [{ data: 'ab' }]]);
  routes[pageRoute('c2')] = undoneAbove(1);
  routes[pageRoute('fork')] = historyPage([historyRow(3, partText(2, 2, 'b'))]);
  expect(await rows('--join')).toMatchObject([{ undoneAbove: 1 }, { height: 3, data: 'ab' }]);
});

it('forgets a held part that was undone', async () => {
  routes[pageRoute()] = historyPage([historyRow(1, partText(1, 2, 'a'))], 'c1');
  routes[pageRoute('c1')] = undoneAbove(0);
  routes[pageRoute('fork')] = historyPage([historyRow(2, partText(2, 2, 'b'))]);
  expect(await rows('--join')).toEqual([{ undoneAbove: 0 }]);
});

it('refuses another query, network or kind of file, and leaves the file unchanged', async () => {
  const expectRefusal = async (reason: string, ...flags: string[]): Promise<void> => {
    const before = readFileSync(file, 'utf8');
    expect(await history(...flags)).toEqual({ code: 2, out: '', err: expect.stringContaining(reason) as string });
    expect(readFileSync(file, 'utf8')).toBe(before);
  };
  await rows();
  await expectRefusal('another query', 'k');
  await expectRefusal('another query', '--all', '--join');
  routes['GET /status'] = () => ({ body: { ...STATUS, genesis: ID } });
  await expectRefusal('another network', '--all');
  writeFileSync(file, 'my notes');
  await expectRefusal('not a cursor file', '--all');
});

it('prints nothing if the file cannot be written', async () => {
  file = join(file, 'cursor');
  expect(await history('--all')).toMatchObject({ code: 1, out: '' });
});

it('keeps the columns that a joined export began with', async () => {
  const csv = async (): Promise<string> => (await history('--all', '--join', '--csv')).out;
  expect((await csv()) + (await csv())).toMatch(/,keys\r\n.*"one","","\[\]"\r\n.*"two","","\[\]"\r\n$/);
  const fromRelease040 = { genesis: STATUS.genesis, selection: { join: true }, joiner: { held: [], spannedHeight: 0 } };
  writeFileSync(file, JSON.stringify(fromRelease040));
  expect((await csv()) + (await csv())).toMatch(/"one"\r\n.*"two"\r\n$/);
});

it('reports a part that disputes a record of an earlier run', async () => {
  routes[pageRoute()] = historyPage([historyRow(0, partText(2, 2, 'x')), historyRow(1, partText(1, 2, 'a'))]);
  routes[pageRoute('c1')] = historyPage([historyRow(2, partText(2, 2, 'b')), historyRow(3, partText(2, 2, 'x'))]);
  expect([await rows('--join'), await rows('--join')]).toMatchObject([
    [{ id: 'e1' }],
    [{ partial: true, disputes: 'e1' }, expect.not.objectContaining({ disputes: 'e1' })],
  ]);
});
