import { beforeEach, expect, it, vi } from 'vitest';
import { mineChain } from '../../../../test/support/chain-builders.js';
import { begin, run } from '../../../../test/support/cli-rig.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { isolateWalletTurns } from '../../../../test/support/wallet-turns.js';
import { MinichainClient } from '../../../client/minichain-client.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import type { Peer } from '../../../node/core/peers/peer.js';
import { LagDetector } from '../../../node/core/peers/sync/lag-detector.js';
import { EXIT } from '../exit.js';

isolateWalletTurns();

const UNKNOWN = 'ab'.repeat(32);
const BEHIND = 'the node is behind: it is at height 5 of 8';

let url: string;
let client: MinichainClient;
let confirmed: string;
let pending: string;

const argvOf = (line: string): string[] => [...line.split(' '), '--url', url];

beforeEach(async () => {
  const rest = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true' });
  url = `http://127.0.0.1:${rest.port}`;
  client = new MinichainClient(url);
  confirmed = (await client.submit('{"key":"door"}')).id;
  await run(argvOf('mine 5 --to alice'));
  pending = (await client.submit('later')).id;
  const { tip } = rest.node.app.get(ChainService);
  rest.node.app.get(LagDetector).shown({ key: 'withholder' } as Peer, tip.hash, mineChain(tip, 3).nodes.at(-1)!);
  return () => rest.close();
});

it('commands whose answer would be false wait, and then fail without output', async () => {
  const lines = [
    ...['balance alice --json', 'history door', 'history --all --csv', 'pay alice bob all', 'pay bob eve 1'],
    ...[`tx ${UNKNOWN}`, `tx ${pending}`, 'tx abababab', `proof ${UNKNOWN}`, `export ${UNKNOWN}`],
    ...['block 7', 'search nowhere'],
  ];
  const paying = client.pay({ from: 'bob', to: 'eve', amountCents: 1 }).catch((error: unknown) => error);
  const results = await Promise.all(lines.map(async (line) => ({ line, ...(await run(argvOf(line))) })));
  const failure = { code: EXIT.unreachable, out: '', err: expect.stringMatching(`${BEHIND}.*--stale`) };
  expect(results).toEqual(lines.map((line) => ({ line, ...failure })));
  expect(await paying).toMatchObject({ code: 'node-behind', problem: { outcome: 'not-sent' } });
}, 30_000);

it('the other commands, and those with --stale, answer with a warning', async () => {
  const found = [`tx ${confirmed}`, `proof ${confirmed}`, 'block 2', 'search door', 'chain', 'forks', 'mempool'];
  for (const line of [...found, 'balance alice --stale', 'history door --stale', 'pay alice bob 1 --stale']) {
    expect({ line, ...(await run(argvOf(line))) }).toMatchObject({
      line,
      code: EXIT.ok,
      err: expect.stringContaining(`warning: ${BEHIND}`),
    });
  }
  expect((await run(argvOf(`tx ${UNKNOWN} --stale`))).code).toBe(EXIT.failed);
  expect((await run(argvOf('status'))).out).toMatch(/^sync +behind: it is at height 5 of 8$/m);
});

it('programs learn the state, and the node stays ready', async () => {
  expect((await client.status()).sync).toMatchObject({ state: 'idle', isBehind: true, targetHeight: 8 });
  expect((await client.balance('alice')).isCatchingUp).toBe(true);
  expect((await fetch(`${url}/health/ready`)).status).toBe(200);
});

it('the client pays from old data only with `stale`', async () => {
  const order = { from: 'alice', to: 'bob', amountCents: 1 };
  await expect(client.preparePayment(order, { timeoutMs: 1_000 })).rejects.toMatchObject({ code: 'node-behind' });
  expect(await client.pay(order, { stale: true })).toMatchObject({ status: 'pending' });
});

it('a waiting command gives the current answer once the node has as much work', async () => {
  const balance = begin(argvOf('balance bob --json'), { columns: 80 });
  const status = begin(argvOf('status --wait'));
  await vi.waitFor(() => expect(balance.err).toContain('waiting, because the node is behind'), 5_000);
  expect(status.out).toBe('');
  await run(argvOf('mine 3 --to bob'));
  expect([await balance.code, await status.code]).toEqual([EXIT.ok, EXIT.ok]);
  expect(JSON.parse(balance.out).wallets[0]).toMatchObject({ height: 8, isCatchingUp: false });
});
