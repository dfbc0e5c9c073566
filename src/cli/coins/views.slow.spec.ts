// What the commands for entries say about payments, against real nodes in this process.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { copyBlocks, startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { isolateWalletTurns } from '../../../test/support/wallet-turns.js';
import { walletKeyOf } from '../../client/payments/wallets.js';

isolateWalletTurns();

interface CoinNode {
  readonly app: RestApp;
  readonly cli: (line: string) => ReturnType<typeof run>;
}

async function startNode(settings: Record<string, string> = { MINICHAIN_COINS_ENABLED: 'true' }): Promise<CoinNode> {
  const app = await startRestApp(settings);
  onTestFinished(() => app.close());
  const env = { MINICHAIN_URL: `http://127.0.0.1:${app.port}` };
  return { app, cli: (line) => run(line.split(' '), { env, width: 80 }) };
}

/** Alice has the reward of block 1, and can spend it. */
async function fundedNode(dataDir = ':memory:'): Promise<CoinNode> {
  const node = await startNode({ MINICHAIN_COINS_ENABLED: 'true', MINICHAIN_NODE_DATA_DIR: dataDir });
  await node.cli('mine --to alice');
  await node.cli('mine 2');
  return node;
}

async function pay({ cli }: CoinNode, order: string): Promise<string> {
  return (JSON.parse((await cli(`pay ${order} --json`)).out) as { id: string }).id;
}

/** Alice's payment to the shop loses its block 4 to a branch in which she pays eve. */
async function doubleSpend(): Promise<{ node: CoinNode; lost: string; won: string }> {
  const [node, other] = [await fundedNode(), await startNode()];
  await copyBlocks(node.app, other.app, 1, 3);
  const lost = await pay(node, 'alice shop 30 --mine');
  const won = await pay(other, 'alice eve 30 --mine');
  await other.cli('mine');
  await copyBlocks(other.app, node.app, 4, 5);
  await expect.poll(async () => (await node.app.get(`/transactions/${lost}`)).json.status).toBe('dropped');
  return { node, lost, won };
}

/** Returns the kind, the status and the height of each hit. */
async function hitsOf({ cli }: CoinNode, query: string): Promise<string[]> {
  const { hits } = JSON.parse((await cli(`search ${query} --json`)).out) as { hits: Record<string, unknown>[] };
  return hits.map(({ kind, status, height }) => [kind, status, height].join(' ').trim());
}

describe('contents', () => {
  it('are worded alike by status, mine and forks', async () => {
    const node = await fundedNode();
    await pay(node, 'alice bob 5');
    await pay(node, 'alice bob 6');
    await node.cli('submit hello');
    expect((await node.app.get('/status')).json.mempool).toMatchObject({ transactions: 3, payments: 2 });
    expect((await node.cli('status')).out).toMatch(/mempool +2 payments, 1 entry, /);
    expect((await node.cli('mine')).out).toMatch(/\n {2}with 2 payments, 1 entry\n$/);
    expect((await node.cli('forks')).out).toMatch(/ 4 .* 2 payments, 1 entry +tip\n.* 3 .* empty\n/);
  });

  it('of a mempool are worded alike by backup', async () => {
    const dataDir = temporaryDirectory();
    const node = await fundedNode(dataDir);
    await pay(node, 'alice bob 5');
    await node.cli('submit hello');
    const file = join(temporaryDirectory(), 'a.backup');
    const { out } = await run(['backup', file, '--data-dir', dataDir]);
    expect(out).toContain('a mempool with 1 payment, 1 entry (2 acknowledged');
  });

  it('of both blocks of a double spend are not empty', async () => {
    const { node } = await doubleSpend();
    expect((await node.cli('forks')).out.match(/ 4 .* 1 payment/g)).toHaveLength(2);
  });
});

describe('search', () => {
  it('calls the loser of a double spend dropped, and finds it by its wallets', async () => {
    const { node, lost, won } = await doubleSpend();
    expect((await node.cli(`search ${lost}`)).out).toMatch(/^payment +dropped .* alice → shop 30$/m);
    expect(await hitsOf(node, won)).toEqual(['payment confirmed 4']);
    expect(await hitsOf(node, 'shop')).toEqual(['payment dropped']);
    expect((await node.cli('search shop')).err).toContain('minichain balance shop --activity');
    expect((await node.cli('search eve')).err).toBe('');
    expect(await hitsOf(node, 'alice')).toEqual(['payment dropped', 'payment confirmed 4', 'reward confirmed 1']);
  });

  it('calls a paying coinbase a reward when it is found by its id', async () => {
    const node = await fundedNode();
    const { id } = (await node.app.get('/blocks/1')).json.transactions[0];
    expect((await node.cli(`search ${id}`)).out).toMatch(/^reward +1 .* reward → \S+ 50$/m);
  });

  it("adds a wallet's activity to the texts, once and at any age", async () => {
    const node = await fundedNode();
    await node.cli('submit alice-was-here');
    await pay(node, 'alice bob 5 --mine');
    await node.cli('mine');
    await pay(node, 'alice bob 6');
    const activity = ['payment pending', 'payment confirmed 4', 'reward confirmed 1'];
    expect(await hitsOf(node, 'alice')).toEqual(activity.toSpliced(2, 0, 'entry confirmed 4'));
    expect(await hitsOf(node, 'alice --blocks 1')).toEqual(activity);
    expect(await hitsOf(node, `${walletKeyOf('alice')} --blocks 0`)).toEqual(activity);
    expect((await node.cli('search alice')).out).toMatch(/^reward +1 .* reward → alice 50$/m);
    expect((await node.cli('search alice --limit 3')).err).toContain('stopped at 3 hits');
    expect((await node.cli('search alice --limit 4')).err).toBe('');
  });

  it('finds the payments of a .pub file', async () => {
    const node = await fundedNode();
    const file = join(temporaryDirectory(), 'bob.pub');
    writeFileSync(file, `${walletKeyOf('bob')}\n`);
    await pay(node, `alice ${file} 5 --mine`);
    expect(await hitsOf(node, file)).toEqual(['payment confirmed 4']);
  });
});

describe('history', () => {
  it('points to the activity on the node that it asked', async () => {
    const url = `http://127.0.0.1:${(await fundedNode()).app.port}`;
    expect((await run(['history', 'alice', '--url', url])).err).toContain(`balance alice --activity --url ${url}\n`);
  });

  it("points to a wallet's activity only on a network with coins", async () => {
    const hint = 'minichain balance alice --activity';
    expect(await (await fundedNode()).cli('history alice')).toMatchObject({
      code: 1,
      err: expect.stringContaining(hint),
    });
    expect(await (await startNode({})).cli('history alice')).toMatchObject({
      code: 1,
      err: expect.not.stringContaining('balance'),
    });
  });
});
