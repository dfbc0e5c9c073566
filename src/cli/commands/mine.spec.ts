import { afterEach, describe, expect, it, vi } from 'vitest';
import { run, serve, type Route } from '../../../test/support/cli-rig.js';

const hashAt = (height: number): string => String(height).padStart(64, '0');
const linesUpTo = (last: number): string =>
  Array.from({ length: last }, (_, at) => `mined block ${at + 1} ${hashAt(at + 1)}\n`).join('');

describe('mine', () => {
  afterEach(() => void vi.restoreAllMocks());

  /** Serves a node on which the block at each height takes `msOf(height)`, by a clock that only mining advances. */
  async function serveMiner(msOf: (height: number) => number, more: Record<string, Route> = {}) {
    let [nowMs, height] = [0, 0];
    vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
    const answered: number[] = [];
    const waitsMs: number[] = [];
    const url = await serve({
      ...more,
      'POST /mine': (body) => {
        const { blocks, waitMs } = JSON.parse(body) as { blocks: number; waitMs: number };
        const endMs = nowMs + waitMs;
        const mined = [];
        while (mined.length < blocks && nowMs + msOf(height + 1) <= endMs) {
          nowMs += msOf(++height);
          mined.push({ index: height, hash: hashAt(height) });
        }
        if (mined.length < blocks) nowMs = endMs;
        answered.push(mined.length);
        waitsMs.push(waitMs);
        return { body: { blocks: mined } };
      },
    });
    return { url, answered, waitsMs };
  }

  it('requests slow blocks one by one, and does not cut their searches short', async () => {
    const { url, answered, waitsMs } = await serveMiner(() => 500);
    expect((await run(['mine', '3', '--url', url])).out).toBe(linesUpTo(3));
    expect([answered, waitsMs]).toEqual([
      [1, 1, 1],
      [20_000, 20_000, 20_000],
    ]);
  });

  it('requests quick blocks together, and one by one again once they get slow', async () => {
    const { url, answered } = await serveMiner((height) => (height <= 301 ? 1 : 500));
    expect((await run(['mine', '304', '--url', url])).out).toBe(linesUpTo(304));
    expect(answered).toEqual([1, 200, 100, 0, 1, 1, 1]);
  });

  it('prints the blocks that a group had when the node failed', async () => {
    vi.spyOn(performance, 'now').mockReturnValue(0);
    const blocksAt = (...heights: number[]) => heights.map((index) => ({ index, hash: hashAt(index) }));
    const ids: string[] = [];
    const url = await serve({
      'POST /mine': (body) => {
        const { requestId } = JSON.parse(body) as { requestId: string };
        if (ids.includes(requestId)) return { body: { blocks: blocksAt(2, 3) } };
        if (ids.push(requestId) === 1) return { body: { blocks: blocksAt(1) } };
        return { status: 409, body: { code: 'own-rule', detail: '1 is missing' } };
      },
    });
    expect(await run(['mine', '9', '--url', url])).toMatchObject({ code: 1, out: linesUpTo(3) });
  });

  it('sends a single request with --json', async () => {
    const { url, answered } = await serveMiner(() => 500);
    const { out } = await run(['mine', '3', '--json', '--url', url]);
    expect(JSON.parse(out)).toEqual({ blocks: [1, 2, 3].map((index) => ({ index, hash: hashAt(index) })) });
    expect(answered).toEqual([3]);
  });

  it('names the payments of a block on a terminal, with one request for a group of blocks', async () => {
    const blocks = [{ hash: hashAt(3), transactions: [{ kind: 'coinbase' }, { kind: 'payment' }] }];
    const { url } = await serveMiner(() => 1, { 'GET /chain?from=2&limit=3': () => ({ body: { blocks } }) });
    const { out } = await run(['mine', '4', '--url', url], { width: 100 });
    expect(out).toBe(`${linesUpTo(3)}  with 1 payment\nmined block 4 ${hashAt(4)}\n`);
  });

  it('says that a node which breaks away waits for entries, and how to post them', async () => {
    const url = await serve({
      'POST /mine': () => ({ status: 409, body: { code: 'own-rule', detail: '1 is missing' } }),
    });
    const err = `minichain: the node waits for entries:\n1 is missing. Post each with:\n  minichain submit "any text" --url ${url}\n`;
    expect(await run(['mine', '--url', url])).toMatchObject({ code: 1, err });
  });
});
