import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { activeBlocks, accept } from '../../../test/support/chain-builders.js';
import { earn, minePaying, outputsFor, paymentOf, walletOf } from '../../../test/support/coins.js';
import { startRestApp } from '../../../test/support/rest-app.js';
import { scaled } from '../../../test/support/scale.js';
import { SeededRandom } from '../../playground/simulation/seeded-random.js';
import { chooseSeed } from '../../../test/support/seed.js';
import { ChainService } from '../../node/core/chain/chain.service.js';
import { MinichainClient } from '../minichain-client.js';
import { WalletWatch } from './wallet-watch.js';

const NAMES = ['alice', 'bob', 'carol'];
const keyOf = (name: string): string => walletOf(name).key.toString('hex');

async function startNode() {
  const rest = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true', MINICHAIN_COINS_HALVING_INTERVAL: '100000' });
  onTestFinished(() => rest.close());
  return { chain: rest.node.app.get(ChainService), client: new MinichainClient(`http://127.0.0.1:${rest.port}`) };
}

type Node = Awaited<ReturnType<typeof startNode>>;

/** Gives each node of a group the chains of the others. */
function connect(group: readonly Node[]): void {
  const blocks = group.flatMap(({ chain }) => activeBlocks(chain, 1));
  for (const { chain } of group) {
    for (const block of blocks) if (chain.node(block.hash) === undefined) accept(chain, block);
  }
}

it("has a full node's balance after any splits, a heal and one more block", async () => {
  const random = new SeededRandom(chooseSeed());
  const all = [await startNode(), await startNode(), await startNode()];
  const nodes = new Map(all.map(({ client }, at) => [`node-${at + 1}`, client]));
  const watches = await Promise.all(NAMES.map((name) => WalletWatch.open(keyOf(name), nodes)));
  const changes = new Set<string>();

  for (let round = 0; round < scaled(6, 40); round++) {
    for (let step = 0; step < 8; step++) {
      const { client } = random.pick(all);
      const [from, to] = [random.pick(NAMES), random.pick(NAMES)];
      if ((await client.balance(from)).spendableCents > 2_000) {
        await client.pay({ from, to, amountCents: 1 + random.below(1_000) }, { force: true });
      }
      await client.mine(1 + random.below(2), { to: random.pick(NAMES) });
      connect(all.filter(() => random.below(3) === 0));
      const { news } = await random.pick(watches).once(new Map([...nodes].filter(() => random.below(3) > 0)));
      for (const { change } of news) changes.add(change);
    }
    connect(all);
    await random.pick(all).client.mine(1);
    connect(all);
    for (const watch of watches) {
      const { tip, totalCents, immatureCents } = await random.pick(all).client.balance(watch.wallet.key);
      const report = await watch.once(nodes);
      expect(report).toMatchObject({ tip, balanceCents: totalCents, immatureCents });
      for (const { change } of report.news) changes.add(change);
    }
  }
  expect(changes).toContain('undone');
});

it('reads a list of many pages, and afterwards only what is new', async () => {
  const { chain, client } = await startNode();
  let unspent = earn(chain, 'alice', 450).slice(0, 1);
  const payments = Array.from({ length: 30 }, () => {
    const payment = paymentOf(['alice', 'bob', 1], unspent, chain.genesis.hash);
    unspent = outputsFor('alice', payment);
    return payment;
  });
  accept(chain, minePaying(chain.tip, 'eve', payments));
  let items = 0;
  const counting = {
    network: () => client.network(),
    headers: client.headers.bind(client),
    async activity(...given: Parameters<MinichainClient['activity']>) {
      const page = await client.activity(...given);
      items += page.items.filter(({ proof }) => proof).length;
      return page;
    },
  };
  const nodes = new Map([['one', counting]]);
  const watch = await WalletWatch.open(keyOf('alice'), nodes);
  expect((await watch.once(nodes)).balanceCents).toBe(450 * 5_000 - 30);
  expect(items).toBe(480);

  earn(chain, 'alice', 1);
  expect((await watch.once(nodes)).balanceCents).toBe(451 * 5_000 - 30);
  await watch.once(nodes);
  expect(items).toBe(484);
  earn(chain, 'alice', 5);
  expect((await watch.once(nodes)).balanceCents).toBe(456 * 5_000 - 30);
  expect(items).toBe(484 + 4 + 16);
});

it.each([200, 500])('stops reading an endless response with the status %i', async (status) => {
  const { chain, client } = await startNode();
  earn(chain, 'alice', 1);
  const endless = createServer((_, response) => {
    const write = (): void => void response.write(Buffer.alloc(1 << 20, ' '));
    response.writeHead(status).on('drain', write);
    write();
  });
  await new Promise<void>((resolve) => endless.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => endless.close().closeAllConnections());
  const bad = new MinichainClient(`http://127.0.0.1:${(endless.address() as AddressInfo).port}`);

  const watch = await WalletWatch.open(keyOf('alice'), new Map(Object.entries({ bad, client })));
  const { nodes } = await watch.once(new Map([['bad', bad]]));
  expect(nodes.get('bad')).toEqual({ state: 'no-answer', reason: 'the response has more than 16777216 bytes' });
});
