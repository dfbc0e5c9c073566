// What a `pay` step says about other payers and lost responses, against a real node in this process.
import { expect, it, onTestFinished } from 'vitest';
import { earn } from '../../../test/support/coins.js';
import { startPaymentProxy, type OnPost } from '../../../test/support/payment-proxy.js';
import { startRestApp } from '../../../test/support/rest-app.js';
import { NodeClient } from '../../cli/kit/ask/node-client.js';
import { MinichainClient } from '../../client/minichain-client.js';
import { walletKeyOf } from '../../client/payments/wallets.js';
import { ChainService } from '../../node/core/chain/chain.service.js';
import type { StepWallet } from './kinds.js';
import { playPayment } from './play-payment.js';

type Script = (payFirst: (to: string) => Promise<unknown>) => OnPost;

function wallet(name: string): StepWallet {
  return { text: name, key: walletKeyOf(name), name, isPractice: true };
}

it.each<[string, Script, RegExp, number]>([
  [
    'fails if somebody else has made an equal payment',
    (payFirst) => (deliver) => payFirst('bob').then(deliver),
    /^failed: the payment alice → bob 5 was already on node-1, so this step added none$/,
    500,
  ],
  [
    'succeeds after its own response was lost',
    () => (deliver, earlier) => deliver().then((answer) => (earlier > 0 ? answer : undefined)),
    /^posted the payment alice → bob 5 on node-1$/,
    500,
  ],
  [
    'is uncertain if its request is lost, and somebody else makes an equal payment',
    (payFirst) => (deliver, earlier) => (earlier === 0 ? payFirst('bob').then(() => undefined) : deliver()),
    /^failed: .* is uncertain, and may have arrived: the node has this payment/,
    500,
  ],
  [
    'is refused for a rival, and is not signed again',
    (payFirst) => (deliver) => payFirst('eve').then(deliver),
    /^failed: .* was refused by node-1, because another payment of this wallet was first\. To pay again/,
    0,
  ],
  [
    'stays uncertain if the refusal follows a post without a verdict',
    (payFirst) => async (deliver, earlier) => (earlier === 0 ? undefined : payFirst('eve').then(deliver)),
    /^failed: .* is uncertain, and may have arrived: .*HTTP 409/,
    0,
  ],
])('a pay step %s', async (_, script, message, paidCents) => {
  const app = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true' });
  onTestFinished(() => app.close());
  earn(app.node.app.get(ChainService), 'alice', 3);
  const api = new MinichainClient(`http://127.0.0.1:${app.port}`);
  const onPost = script((to) => api.pay({ from: 'alice', to, amountCents: 500 }));
  const client = new NodeClient(await startPaymentProxy(api.url, onPost));
  const { signal } = new AbortController();

  const said = await playPayment(
    { from: wallet('alice'), to: wallet('bob'), amountCents: 500, feeCents: undefined, on: 'node-1' },
    { client: () => client, signal, postedOn: new Map(), payments: new Map() },
  ).catch((error: Error) => `failed: ${error.message}`);

  expect(said).toMatch(message);
  expect((await api.balance('bob')).pendingCents).toBe(paidCents);
});
