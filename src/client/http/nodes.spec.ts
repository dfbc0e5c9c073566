import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { freePort } from '../../../test/support/free-port.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { MinichainClient, prepareEntry } from '../client.js';

const addressOf = ({ port }: { port: number }): string => `http://127.0.0.1:${port}`;

let [one, two, foreign]: RestApp[] = [];
let dead: string;

beforeAll(async () => {
  const settings = { MINICHAIN_BLOCKCHAIN_DIFFICULTY: '1', MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false' };
  one = await startRestApp(settings);
  two = await startRestApp(settings);
  foreign = await startRestApp({ ...settings, MINICHAIN_NETWORK_NAME: 'another' });
  dead = addressOf({ port: await freePort() });
});

afterAll(() => Promise.all([one, two, foreign].map((rest) => rest!.close())));

describe('a client of several nodes', () => {
  it('fails over to the next node when one is down, and keeps using it', async () => {
    const client = new MinichainClient([dead, addressOf(two!), addressOf(one!)]);
    expect((await client.status()).height).toBe(0);
    expect(client.url).toBe(addressOf(two!));
  });

  it('creates only one entry if the response to a post is lost', async () => {
    const lossy = addressOf(one!);
    const client = new MinichainClient([lossy, addressOf(two!)], {
      fetch: async (url, init) => {
        const answer = await fetch(url, init);
        if (url.startsWith(lossy) && init.method === 'POST') throw new TypeError('fetch failed');
        return answer;
      },
    });
    const entry = prepareEntry('once');
    expect((await client.submit(entry)).id).toBe(entry.id);
    for (const rest of [one!, two!]) {
      const { entries } = await new MinichainClient(addressOf(rest)).mempool();
      expect(entries.map(({ id }) => id)).toEqual([entry.id]);
    }
  });

  it('searches the other nodes for an unknown entry', async () => {
    const { id } = await new MinichainClient(addressOf(two!)).submit('only there');
    const client = new MinichainClient([addressOf(one!), addressOf(two!)]);
    expect((await client.transaction(id)).data).toBe('only there');
    await expect(client.transaction('ab'.repeat(32))).rejects.toMatchObject({ code: 'transaction-not-found' });
  });

  it('mines on one node only, even if the response is lost', async () => {
    const client = new MinichainClient([dead, addressOf(one!), addressOf(two!)]);
    await client.mine(1);
    expect(await Promise.all([one!, two!].map((rest) => new MinichainClient(addressOf(rest)).status()))).toMatchObject([
      { height: 1 },
      { height: 0 },
    ]);
  });

  it('reports for each node why it cannot be used', async () => {
    const client = new MinichainClient([dead, addressOf(foreign!)], {
      genesis: (await one!.get('/network')).json.genesis,
    });
    const detail = expect.stringMatching(
      new RegExp(`${dead} \\(connection refused\\); ${addressOf(foreign!)} serves another network, "another"`),
    );
    await expect(client.status()).rejects.toMatchObject({ code: 'unreachable', detail });
  });

  it("does not use a node whose network differs from the majority's", async () => {
    const client = new MinichainClient([foreign!, one!, two!].map(addressOf));
    expect((await client.network()).network).toBe('minichain');
    // While the node of the other network is the only one that responds, the client cannot tell that its network is the
    // wrong one.
    let isAlone = true;
    const early = new MinichainClient([foreign!, one!, two!].map(addressOf), {
      fetch: (url, init) =>
        isAlone && !url.startsWith(addressOf(foreign!)) ? Promise.reject(new Error('away')) : fetch(url, init),
    });
    expect((await early.network()).network).toBe('another');
    isAlone = false;
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 10_000);
    expect((await early.network()).network).toBe('minichain');
    clock.mockRestore();
    const undecided = new MinichainClient([foreign!, one!].map(addressOf));
    const detail = expect.stringContaining(`${addressOf(one!)} serves another network`);
    await expect(undecided.submit('x')).rejects.toMatchObject({ code: 'other-network', detail });
  });
});
