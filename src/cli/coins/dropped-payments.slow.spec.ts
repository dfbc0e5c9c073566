import { expect, it, onTestFinished } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { copyBlocks, startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { isolateWalletTurns } from '../../../test/support/wallet-turns.js';
import { ChainService } from '../../node/core/chain/chain.service.js';
import { EXIT } from '../kit/exit.js';

isolateWalletTurns();

async function startNode(): Promise<RestApp> {
  const app = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true' });
  onTestFinished(() => app.close());
  return app;
}

function cli({ port }: RestApp, line: string): ReturnType<typeof run> {
  return run([...line.split(' '), '--url', `http://127.0.0.1:${port}`], { width: 80 });
}

it('tx shows a command that posts a dropped payment again, once its branch has won', async () => {
  const [node, home, rival] = [await startNode(), await startNode(), await startNode()];
  await cli(home, 'mine 3 --to alice');
  await copyBlocks(home, node, 1, 3);
  const { id } = JSON.parse((await cli(node, 'pay alice shop 5 --json')).out) as { id: string };
  await cli(rival, 'mine 4');
  await copyBlocks(rival, node, 1, 4);
  await expect.poll(async () => (await cli(node, `tx ${id}`)).out).toMatch(/state +dropped\n[^]*branch\swins\.\n$/);
  expect(node.logged.filter((line) => 'dropped' in line)).toMatchObject([
    { dropped: 1, ids: [id], msg: expect.stringContaining(`Payment ${id.slice(0, 12)} was dropped, because`) },
  ]);
  expect(await cli(node, `tx ${id} --post-again`)).toMatchObject({ code: EXIT.failed, out: '' });

  await cli(home, 'mine 2');
  await copyBlocks(home, node, 4, 5);
  await expect.poll(async () => (await cli(node, `tx ${id}`)).out).toContain('--post-again');
  const withToken = (await cli(node, `tx ${id} --token hunter2`)).out;
  expect([withToken.includes('--token TOKEN\nReplace TOKEN'), withToken.includes('hunter2')]).toEqual([true, false]);
  const command = (await cli(node, `tx ${id}`)).out.trim().split('\n').at(-1)!;
  expect((await node.get('/mempool')).json).toMatchObject({ transactions: 0 });
  for (const time of ['first', 'second']) {
    const { code, out } = await run(command.trim().split(' ').slice(1));
    expect([code, out], time).toEqual([EXIT.ok, expect.stringMatching(/state +pending/)]);
  }
  expect((await node.get('/mempool')).json).toMatchObject({ entries: [{ id }] });
});

/** Drops Alice's payment of 5 to the shop by undoing her reward, and makes it valid again. */
async function dropValidPayment(node: RestApp): Promise<string> {
  await cli(node, 'mine 1 --to alice');
  await cli(node, 'mine 2');
  const { id } = JSON.parse((await cli(node, 'pay alice shop 5 --json')).out) as { id: string };
  const { branches } = node.node.app.get(ChainService);
  const reason = async (): Promise<unknown> => (await node.get(`/transactions/${id}`)).json.reason;
  branches.useOwnRules([{ fromHeight: 1, minTransactions: 1 }]);
  await expect.poll(reason).toBe('bad-txns-inputs-missingorspent');
  branches.useOwnRules([]);
  await expect.poll(reason).toBe(null);
  return id;
}

it('pay says that it has revived an equal dropped payment, and pays separately the next time', async () => {
  const node = await startNode();
  const id = await dropValidPayment(node);
  const revived = await cli(node, 'pay alice shop 5 --json');
  expect(revived.code).toBe(EXIT.ok);
  expect(JSON.parse(revived.out)).toMatchObject({ id, status: 'pending', wasDropped: true });
  expect(revived.out).not.toContain('wasKnown');
  expect(revived.err.replaceAll(/\s+/g, ' ')).toMatch(/revived an equal payment .* made no second payment/);
  expect((await node.get('/mempool')).json.transactions).toBe(1);

  const second = await cli(node, 'pay alice shop 5 --json');
  expect(second.out + second.err).not.toMatch(/wasDropped|revived/);
  expect((await node.get('/mempool')).json.transactions).toBe(2);
});

it('a caller who repeats the post of a dropped payment learns of the drop too', async () => {
  const node = await startNode();
  const id = await dropValidPayment(node);
  const payment = (await node.get(`/transactions/${id}?format=hex`)).text.trim();
  expect((await node.post('/payments', { payment })).json).toEqual({ id, status: 'pending', wasDropped: true });
  const repeated = await node.post('/payments?wait=1&timeoutMs=0', { payment });
  expect(repeated.json).toMatchObject({ wasKnown: true, wasDropped: true });
});

it('tx posts no entry again', async () => {
  const node = await startNode();
  const id = String((await node.post('/blocks', { data: 'text' })).json.id);
  const result = await cli(node, `tx ${id} --post-again`);
  expect(result).toMatchObject({ code: EXIT.usage, err: expect.stringContaining('is not a payment') });
});
