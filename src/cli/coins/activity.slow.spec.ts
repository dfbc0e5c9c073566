// What `balance` says about a wallet's past and about its pending payments, against real nodes in this process.
import { describe, expect, it, onTestFinished } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { copyBlocks, startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { isolateWalletTurns } from '../../../test/support/wallet-turns.js';

isolateWalletTurns();

interface CoinNode {
  readonly app: RestApp;
  readonly cli: (line: string) => ReturnType<typeof run>;
}

async function startNode(): Promise<CoinNode> {
  const app = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true' });
  onTestFinished(() => app.close());
  const env = { MINICHAIN_URL: `http://127.0.0.1:${app.port}` };
  return { app, cli: (line) => run(line.split(' '), { env, width: 80 }) };
}

/** Alice has the reward of block 1, and can spend it. */
async function fundedNode(): Promise<CoinNode> {
  const node = await startNode();
  await node.cli('mine --to alice');
  await node.cli('mine 2');
  return node;
}

async function pay({ cli }: CoinNode, order: string): Promise<string> {
  return (JSON.parse((await cli(`pay ${order} --json`)).out) as { id: string }).id;
}

describe('balance --activity', () => {
  it('lists rewards, payments and fees, with the balance after each block', async () => {
    const node = await fundedNode();
    await pay(node, 'alice bob 5 --fee 0.10');
    await pay(node, 'bob alice 2');
    await pay(node, 'alice alice 1 --mine');
    await pay(node, 'alice zoe 7');
    const { out } = await node.cli('balance alice zoe eve --activity');
    expect(out.replaceAll(/ +[\da-f]+…[\da-f]*$/gm, '')).toContain(
      [
        'activity of alice:',
        'block    what       amount    fee  balance  id',
        'pending  to zoe         -7  -0.01',
        '4        to itself       0  -0.01    46.89',
        '4        from bob        2',
        '4        to bob         -5  -0.10',
        '1        reward         50           50.00',
      ].join('\n'),
    );
    expect(out).toContain('eve has no activity');
    expect(out).not.toMatch(/.{81}/);
    expect((await node.cli('balance alice --activity --limit 5')).out).not.toContain('--limit');
    expect(await node.cli('balance alice --activity --limit 4')).toMatchObject({
      out: expect.stringContaining('the newest 4 are shown: raise --limit'),
      err: expect.not.stringContaining('warning'),
    });
    expect(JSON.parse((await node.cli('balance alice --activity --limit 1 --json')).out)).toMatchObject({
      wallets: [{ activity: [{ status: 'pending', netCents: -701 }], hasMoreActivity: true }],
    });
  });

  it('marks a dropped payment, and names its rival', async () => {
    const [node, other] = [await fundedNode(), await startNode()];
    await copyBlocks(node.app, other.app, 1, 3);
    const lost = await pay(node, 'alice shop 30 --mine');
    const rival = await pay(other, 'alice eve 30 --mine');
    await other.cli('mine');
    await copyBlocks(other.app, node.app, 4, 5);
    const { out } = await node.cli('balance shop --activity');
    expect(out).toMatch(new RegExp(`^dropped +from alice +30 .*${lost}.*${rival}`, 'ms'));
    expect(out).not.toMatch(/.{81}/);
  });
});

describe('balance', () => {
  it('says what is left once the pending payments are mined', async () => {
    const node = await fundedNode();
    await pay(node, 'alice bob 5');
    const { out } = await node.cli('balance alice');
    expect(out).toMatch(/^alice +0 +44.99 +0 +50 +-5.01$/m);
    expect(out).toContain('alice has 44.99 left after the pending payments, and can spend it now.');
  });
});
