import { expect, it, onTestFinished } from 'vitest';
import { accept } from '../../../../test/support/chain-builders.js';
import { earn, minePaying, paymentOf, walletOf } from '../../../../test/support/coins.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { DATABASE } from '../../base/common/injection-keys.js';
import type { Database } from '../../base/storage/database.js';
import { ChainService } from '../../core/chain/chain.service.js';

it('a node that has lost a row of its ledger stays unready after further blocks, and gives no balance', async () => {
  const rest = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true' });
  onTestFinished(() => rest.close());
  const chain = rest.node.app.get(ChainService);
  const payment = paymentOf(['alice', 'bob', 5_000], earn(chain, 'alice', 4), chain.genesis.hash);
  rest.node.app.get<Database>(DATABASE).exec('DELETE FROM coin_outputs WHERE height = 1');
  expect(() => accept(chain, minePaying(chain.tip, 'miner', [payment]))).toThrow('corrupt');
  earn(chain, 'miner', 1);

  expect(await rest.get('/health/ready')).toMatchObject({
    status: 503,
    text: expect.stringMatching(/ledger: .*reindex/),
  });
  const wallet = await rest.get(`/wallets/${walletOf('bob').key.toString('hex')}`);
  expect(wallet.json).toMatchObject({ status: 500, code: 'ledger-damaged' });
});
