import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyBlocks, startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { MinichainClient, type Followed, type FollowOptions } from '../client.js';

let [one, two, fresh]: RestApp[] = [];

beforeAll(async () => {
  const settings = { MINICHAIN_BLOCKCHAIN_DIFFICULTY: '1', MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false' };
  [one, two, fresh] = [await startRestApp(settings), await startRestApp(settings), await startRestApp(settings)];
});
afterAll(() => Promise.all([one, two, fresh].map((rest) => rest!.close())));

const clientOf = (rest: RestApp | undefined): MinichainClient => new MinichainClient(`http://127.0.0.1:${rest!.port}`);

/** Mines one block for each list of texts. */
async function mine(rest: RestApp | undefined, ...blocks: readonly (readonly string[])[]): Promise<void> {
  for (const texts of blocks) {
    if (texts.length > 0) await clientOf(rest).submitAll(texts);
    await clientOf(rest).mine(1);
  }
}

async function take(rest: RestApp | undefined, count: number, options: FollowOptions = {}): Promise<Followed[]> {
  const items: Followed[] = [];
  for await (const item of clientOf(rest).follow(options)) {
    items.push(item);
    if (items.length === count) break;
  }
  return items;
}

const byWord = (one: string | number, other: string | number): number => (one < other ? -1 : 1);

const wordOf = (item: Followed): string | number => (item.type === 'entry' ? item.entry.data : item.height);

describe('follow', () => {
  it('yields each entry once and in order, from any position', async () => {
    await mine(one, ['a', 'b', 'c'], [], ['d'], ['e', 'f']);
    const all = await take(one, 6);
    expect(all.map(wordOf).toSorted(byWord)).toEqual(['a', 'b', 'c', 'd', 'e', 'f']);
    for (const [at, { position }] of all.slice(0, -1).entries()) {
      expect(position.length).toBeLessThan(300);
      expect((await take(one, 5 - at, { from: position })).map(wordOf)).toEqual(all.slice(at + 1).map(wordOf));
    }
    expect((await take(one, 3, { from: 3 })).map(wordOf)).toEqual(all.slice(3).map(wordOf));
  });

  it('waits for the next entry, and for its confirmations', async () => {
    const { position } = (await take(one, 6)).at(-1)!;
    const next = take(one, 1, { from: position, confirmations: 2 });
    await mine(one, ['g']);
    const early = await Promise.race([next, clientOf(one).status()]);
    expect(early).not.toBeInstanceOf(Array);
    await mine(one, []);
    expect((await next).map(wordOf)).toEqual(['g']);
  });

  it('reports a reorganisation and yields the entries of the new branch', async () => {
    // Both nodes share blocks 1 and 2. Node `two` then mines a longer chain than node `one` has.
    await copyBlocks(one!, two!, 1, 2);
    const branch = ['v', 'w', 'x', 'y', 'z'];
    await mine(two, ...branch.map((text) => [text]));
    const seen: Followed[] = [];
    for await (const item of clientOf(one).follow()) {
      seen.push(item);
      if (seen.length === 7) await copyBlocks(two!, one!, 3, 7);
      if (item.type === 'entry' && item.entry.data === 'z') break;
    }
    expect(seen.slice(7).map(wordOf)).toEqual([2, ...branch]);
    // A reader that resumes later receives the same items, even if it stopped in the middle of an undone block.
    for (const { position } of seen.slice(3, 7)) {
      expect((await take(one, 6, { from: position })).map(wordOf)).toEqual([2, ...branch]);
    }
  });

  it('includes the time of the block', async () => {
    const [item] = await take(one, 1);
    const { time } = await clientOf(one).block(1);
    expect(item).toMatchObject({ type: 'entry', block: { height: 1, time } });
  });

  /**
   * Returns a client whose first requests get the given `answers` instead of reaching the node. If an answer is
   * `undefined`, that request goes to the node, as do all requests after the last answer.
   */
  const behindProxy = (...answers: (Response | Error | undefined)[]): MinichainClient =>
    new MinichainClient(clientOf(one).url, {
      fetch: async (url, init) => {
        const answer = answers.shift();
        if (answer instanceof Error) throw answer;
        return answer ?? fetch(url, init);
      },
    });
  const firstOf = async (client: MinichainClient, options: FollowOptions): Promise<string[]> => {
    const reported: string[] = [];
    for await (const item of client.follow({ ...options, onRetry: ({ code }) => reported.push(code) })) {
      if (item.type === 'entry') break;
    }
    return reported;
  };

  it('retries while the node is down or starting and a proxy serves its own page', async () => {
    const page = new Response('<h1>Back soon</h1>');
    const client = behindProxy(undefined, new Response('', { status: 503 }), new TypeError('fetch failed'), page);
    expect(await firstOf(client, {})).toEqual(['http-503', 'unreachable', 'not-a-node']);
  });

  it('retries after a 404 or 500 only with isPatient, and throws without it', async () => {
    const refusals = (): Response[] => [404, 500].map((status) => new Response('{}', { status }));
    expect(await firstOf(behindProxy(...refusals()), { isPatient: true })).toEqual(['http-404', 'http-500']);
    await expect(firstOf(behindProxy(...refusals()), {})).rejects.toMatchObject({ code: 'http-404' });
  });

  it('rejects a position from another chain, and a truncated position', async () => {
    const { position } = (await take(one, 6)).at(-1)!;
    await expect(take(fresh, 1, { from: position })).rejects.toMatchObject({ code: 'position-gone' });
    await expect(take(one, 1, { from: position.slice(0, -1) })).rejects.toMatchObject({ code: 'bad-position' });
    await expect(take(one, 1, { from: 100 })).rejects.toMatchObject({ code: 'bad-position' });
  });
});
