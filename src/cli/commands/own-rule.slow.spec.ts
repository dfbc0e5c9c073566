import { beforeEach, expect, it } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { walletOf } from '../../../test/support/coins.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { isolateWalletTurns } from '../../../test/support/wallet-turns.js';
import { MinichainClient } from '../../client/minichain-client.js';
import type { Transaction } from '../../consensus/transaction.js';
import { ChainService } from '../../node/core/chain/chain.service.js';
import { EXIT } from '../kit/exit.js';

isolateWalletTurns();

let node: RestApp;
let url: string;

function reasonToRefuse(item: Transaction): string | undefined {
  if (item.kind === 'data' && item.data.includes('spam')) return 'it has spam';
  const paysEve = item.kind === 'payment' && item.outputs.some(({ owner }) => owner.equals(walletOf('eve').key));
  return paysEve ? 'it pays eve' : undefined;
}

beforeEach(async () => {
  node = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true' });
  url = `http://127.0.0.1:${node.port}`;
  node.node.app.get(ChainService).branches.useOwnRules([{ fromHeight: 1, reasonToRefuse }]);
  return () => node.close();
});

/** Joins the lines of the output, because sentences are wrapped. */
async function cli(line: string): Promise<{ code: number; out: string; err: string }> {
  const { code, out, err } = await run([...line.split(' '), '--url', url], { width: 80 });
  return { code, out: out.replaceAll(/\s+/g, ' '), err: err.replaceAll(/\s+/g, ' ') };
}

it("submit, tx and mempool say that the node's own rule forbids an entry", async () => {
  const submitted = await cli('submit spam');
  expect(submitted).toMatchObject({ code: EXIT.ok, err: expect.stringContaining('own rule forbids this entry') });
  expect((await cli('submit ham')).err).toBe('');
  const { out } = await cli(`tx ${submitted.out.slice(0, 64)}`);
  expect(out).toMatch(/state pending: forbidden .* own rule forbids this entry/);
  expect(out).not.toContain('next block');
  expect((await cli('mempool')).out).toMatch(/ ham .*own rule keeps these out .* spam 2 entries pending/);
});

it('a wait for a forbidden entry names the rule, and neither mines nor advises mining', async () => {
  const { code, err } = await cli('submit spam --mine --timeout 1');
  expect(code).toBe(EXIT.failed);
  expect(err).toMatch(/forbids this entry.* Still waiting .* is still pending after .* forbids this entry/);
  expect(err).not.toContain('minichain mine');
  const client = new MinichainClient(url);
  expect((await client.status()).height).toBe(0);
  const { id } = await client.submit('more spam');
  await expect(client.waitFor(id, { timeoutMs: 0 })).rejects.toThrow('own rule forbids this entry');
});

it('a forbidden payment and its child have no place in line, and delay no other payment', async () => {
  await cli('mine 1 --to bob');
  await cli('mine 3 --to alice');
  const forbidden = await cli('pay alice eve 5 --fee 1 --json');
  expect(JSON.parse(forbidden.out)).toMatchObject({ status: 'pending', isForbidden: true });
  expect(forbidden.err).toContain('own rule forbids this payment');
  const client = new MinichainClient(url);
  const child = await client.pay({ from: 'alice', to: 'shop', amountCents: 100, feeCents: 50 });
  expect(child.isForbidden).toBe(true);
  expect(await client.transaction(child.id)).not.toHaveProperty('ahead');
  expect((await cli(`tx ${child.id}`)).out).toContain('forbids this payment or one that it depends on');
  const allowed = await client.pay({ from: 'bob', to: 'shop', amountCents: 100 });
  expect(allowed).not.toHaveProperty('isForbidden');
  expect(await client.transaction(allowed.id)).toMatchObject({ ahead: 0 });
});
