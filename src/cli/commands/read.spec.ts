import { describe, expect, it } from 'vitest';
import { BLOCK, HASH, STATUS, run, serve } from '../../../test/support/cli-rig.js';

describe('read-only commands', () => {
  it('status prints a short table', async () => {
    const url = await serve({ 'GET /status': () => ({ body: STATUS }) });
    const { code, out, err } = await run(['status', '--url', url]);
    expect([code, err]).toEqual([0, '']);
    expect(out).toBe(
      [
        'node        node-1 of network minichain (version 0.1.0, up 1 min 1 s)',
        'chain       13 blocks, tip at height 12',
        `tip         ${HASH}`,
        'difficulty  4',
        'peers       2 connected, 2 known',
        'mempool     1 entry, 2.0 KiB',
        'mining      automatic, idle',
        'sync        in sync\n',
      ].join('\n'),
    );
    const alone = await serve({ 'GET /status': () => ({ body: { ...STATUS, peers: { connected: 0, known: 2 } } }) });
    expect((await run(['status', '--url', alone])).out).toContain('sync        no peers\n');
  });

  it('status shows the backlog and the age of the oldest entry', async () => {
    const mempool = { transactions: 1500, bytes: 2048, backlog: 1200, oldestAgeSeconds: 125 };
    const url = await serve({ 'GET /status': () => ({ body: { ...STATUS, mempool } }) });
    expect((await run(['status', '--url', url])).out).toContain(
      'mempool     1,500 entries, 2.0 KiB; the oldest has waited 2 min 5 s\n' +
        'backlog     1,200 of them, not yet shared with other nodes\n',
    );
  });

  it('chain lists the newest blocks with control characters escaped', async () => {
    const body = { length: 13, tip: HASH, from: 12, blocks: [BLOCK] };
    const url = await serve({ 'GET /chain?from=12&limit=1': () => ({ body }) });
    const { code, out } = await run(['chain', '--limit', '1', '--from', '12', '--url', url]);
    expect(code).toBe(0);
    expect(out).toContain('Hi\\u{1b}[2J');
    expect(out).toMatch(/12 {2}ababababababab.*2026-11-22 13:14:15Z {2}node-2/);
    expect(out).toContain('13 blocks in total\n');
  });

  it('block finds a block by height or hash', async () => {
    const url = await serve({
      'GET /blocks/12': () => ({ body: BLOCK }),
      [`GET /blocks/${HASH}`]: () => ({ body: { ...BLOCK, confirmations: 0 } }),
    });
    expect((await run(['block', '12', '--url', url])).out).toContain('confirmed    1 block deep\n');
    expect((await run(['block', HASH.toUpperCase(), '--url', url])).out).toContain('not on the active chain');
    expect(await run(['block', 'abc', '--url', url])).toMatchObject({ code: 2, out: '' });
  });

  it('peers and mempool print a table, or only a summary if empty', async () => {
    const peer = { id: 'node-2', address: '127.0.0.1:9092', connected: true, lastSeen: '2026-11-22T13:14:15.000Z' };
    const url = await serve({
      'GET /peers': () => ({
        body: { connected: 1, peers: [{ ...peer, direction: 'outbound', latencyMs: 1.23, height: 12, score: 0 }] },
      }),
      'GET /mempool': () => ({ body: { transactions: 0, bytes: 0, offset: 0, entries: [] } }),
    });
    const peers = await run(['peers', '--url', url]);
    expect(peers.out).toMatch(/node-2 {2}127\.0\.0\.1:9092 {2}outbound {3}12 {6}1\.2 ms/);
    expect(peers.out).toContain('1 peer known, 1 connected');
    expect((await run(['mempool', '--url', url])).out).toBe('0 entries pending, 0 B\n');
  });
});
