import { describe, expect, it } from 'vitest';
import { HASH, ID, STATUS, run, serve, type Reply, type Route } from '../../../../../test/support/cli-rig.js';
import { partText } from '../../../../../test/support/history-rows.js';
import { cellsOf } from '../../../../cli/kit/output/cells.js';

const ACME = `SHA256:${'a'.repeat(43)}`;
const OLD_ACME = `SHA256:${'b'.repeat(43)}`;
const HOSTILE = '=1+1 \u001b[2J\u009b\u202e "東京"\nnext\rline';
const FIRST = 'GET /history?key=k&limit=1000';
const after = (cursor: string, limit = 1_000): string => `GET /history?key=k&after=${cursor}&limit=${limit}`;

function row(height: number, more: object = {}): object {
  const fixed = { index: 1, time: 1_772_323_200, id: ID, author: null, block: HASH, final: true };
  return { ...fixed, height, data: `text ${height}`, cursor: `c${height}`, ...more };
}

function page(entries: object[], next: string | null = null, cursor = next): Reply {
  return { body: { entries, next, cursor, indexedHeight: 9, height: 9 } };
}

function undone(forkHeight: number): Reply {
  return { status: 409, body: { code: 'cursor-undone', detail: 'undone', forkHeight, resume: 'fork' } };
}

/** Returns the replies in order, and then repeats the last one. */
function inSequence(...replies: Reply[]): Route {
  return () => (replies.length > 1 ? replies.shift()! : replies[0]!);
}

async function history(routes: Record<string, Route>, ...flags: string[]): ReturnType<typeof run> {
  return run(['history', 'k', '--url', await serve(routes), ...flags]);
}

function lines(out: string): Record<string, unknown>[] {
  return out.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Record<string, unknown>]));
}

describe('output', () => {
  const routes = { [FIRST]: () => page([row(1, { data: HOSTILE, author: ACME }), row(2, { data: '東'.repeat(99) })]) };

  it('fits 80 columns and escapes control characters', async () => {
    const { out } = await run(['history', 'k', '--url', await serve(routes)], { width: 80 });
    expect(Math.max(...out.split('\n').map(cellsOf))).toBeLessThanOrEqual(80);
    expect(out).toMatch(/^2026-03-01 00:00:00 +1 +final +SHA256:a+…/m);
    expect(out).toContain('\\u{1b}[2J\\u{9b}\\u{202e} "東京"\\nnext\\u{d}line');
  });

  it('keeps the exact text in JSON Lines, without raw control characters', async () => {
    const { out } = await history(routes, '--json');
    expect(lines(out)[0]).toMatchObject({ data: HOSTILE });
    expect(out.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
  });

  it('marks a part whose record is incomplete', async () => {
    const { out, err } = await history({ [FIRST]: () => page([row(1, { data: partText(1, 2, 'a') })]) }, '--join');
    expect(out).toMatch(/ partial .*"parts":2/);
    expect(err).toContain('could not be joined');
  });

  it.each([80, 160, Infinity])('tells long names apart at %d columns', async (width) => {
    const members = [ACME, OLD_ACME].map((key, at) => ({ key, name: `accounts-payable-of-${at}.example` }));
    const url = await serve({
      'GET /members': () => ({ body: { versions: [{ members }] } }),
      [FIRST]: () => page(members.map(({ key }) => row(1, { author: key }))),
    });
    const { out } = await run(['history', 'k', '--url', url], { width });
    for (const { name } of members) expect(out).toContain(name);
  });

  it('writes CSV without formulas', async () => {
    const { out } = await history(routes, '--csv');
    expect(out.split('\r\n').slice(0, 2)).toEqual([
      '\ufefftime_utc,height,index,state,author,id,block,data',
      `2026-03-01 00:00:00,1,1,final,"${ACME}","${ID}","${HASH}","'=1+1 \\u{1b}[2J\\u{9b}\\u{202e} ""東京""\nnext\\u{d}line"`,
    ]);
  });
});

describe('reading', () => {
  it('waits for the index and continues past an empty page', async () => {
    const indexing = { status: 503, body: { code: 'history-indexing', detail: 'at 40 %' } };
    const routes = { [FIRST]: inSequence(indexing, indexing, page([], 'c0')), [after('c0')]: () => page([row(1)]) };
    const { code, out, err } = await history(routes, '--json');
    expect([code, lines(out).length, err]).toEqual([0, 1, 'Waiting for the node: at 40 %\n']);
  });

  it('follows through an outage and reports undone rows', async () => {
    const routes = {
      'GET /history?key=k&limit=2': () => page([row(5)], null, 'tip'),
      [after('tip', 2)]: inSequence({ status: 502, body: '' }, undone(4)),
      [after('fork', 2)]: () => page([row(6)]),
    };
    const { out } = await history(routes, '--follow', '--limit', '2', '--json');
    expect(lines(out)).toMatchObject([{ height: 5 }, { undoneAbove: 4 }, { height: 6 }]);
  });

  it.each([
    [4, 1],
    [5, 0],
  ])('fails a CSV export only if a printed row is undone: fork at %i', async (fork, code) => {
    const routes = {
      [FIRST]: () => page([row(5)], 'c8'),
      [after('c8')]: () => undone(fork),
      [after('fork')]: () => page([]),
    };
    expect(await history(routes, '--csv')).toMatchObject({ code });
  });

  it('skips entries that are not final when it reads newest first', async () => {
    const routes = {
      'GET /status': () => ({ body: { ...STATUS, final: { height: 1, hash: HASH } } }),
      [`${FIRST}&order=newest`]: () => page([row(2, { final: false }), row(1)]),
    };
    expect(lines((await history(routes, '--newest', '--final', '--json')).out)).toMatchObject([{ height: 1 }]);
  });

  it('starts again after a reorganisation when it reads newest first', async () => {
    const routes = {
      [`${FIRST}&order=newest`]: inSequence(page([row(5)], 'c5'), page([row(6), row(4)])),
      [`${after('c5')}&order=newest`]: () => undone(4),
    };
    const { out } = await history(routes, '--newest', '--json');
    expect(lines(out)).toMatchObject([{ height: 5 }, { undoneAbove: 4 }, { height: 6 }, { height: 4 }]);
  });

  it('holds an entry back until it is final', async () => {
    const pending = row(2, { final: false, data: 'early' });
    const routes = {
      'GET /status': () => ({ body: { ...STATUS, final: { height: 1, hash: HASH } } }),
      'GET /history?key=k&limit=2': () => page([row(1), pending], null, 'tip'),
      [after('c1', 2)]: inSequence(page([pending], null, 'tip'), page([row(2)])),
    };
    const { out } = await history(routes, '--final', '--follow', '--limit', '2', '--json');
    expect(lines(out)).toMatchObject([{ height: 1 }, { height: 2, data: 'text 2' }]);
  });

  it('selects all keys of a member, and marks a stolen one', async () => {
    const versions = [
      { members: [{ name: 'acme', key: OLD_ACME }] },
      { members: [{ name: 'acme', key: ACME }], stolen: [OLD_ACME] },
    ];
    const routes = {
      'GET /members': () => ({ body: { versions } }),
      [`${FIRST}&author=${encodeURIComponent(ACME)}&author=${encodeURIComponent(OLD_ACME)}`]: () =>
        page([row(1, { author: OLD_ACME }), row(2, { author: ACME })]),
    };
    expect((await history(routes, '--author', 'acme')).out).toMatch(/final +stolen: acme .*\n.*final +acme /);
  });
});

it.each([
  ['an empty history', { [FIRST]: () => page([]) }, [], 1, 'no entry in a block matches'],
  ['--final without members', { 'GET /status': () => ({ body: STATUS }) }, ['--final'], 1, 'has no members'],
  ['a key with --all', {}, ['--all'], 2, 'either a key or --all'],
  ['an unknown author', {}, ['--author', 'nobody'], 2, 'is not a fingerprint'],
  ['a file that is not a key', {}, ['--author', 'LICENSE'], 2, 'not an Ed25519 public key'],
  ['a reversed range', {}, ['--since', 'today', '--until', 'yesterday'], 2, 'since must be earlier'],
])('explains %s', async (_, routes, flags, code, message) => {
  expect(await history(routes, ...flags)).toEqual({ code, out: '', err: expect.stringContaining(message) as string });
});
