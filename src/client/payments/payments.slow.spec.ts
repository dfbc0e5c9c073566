import { describe, expect, it, onTestFinished } from 'vitest';
import { accept } from '../../../test/support/chain-builders.js';
import { earn, minePaying } from '../../../test/support/coins.js';
import { mistype } from '../../../test/support/mistype.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { publicKeyOf, signerOf } from '../../consensus/ed25519.js';
import { privateKeyFile, publicKeyLine } from '../../consensus/ssh-signature.js';
import { decodeTransaction } from '../../consensus/transaction.js';
import { ChainService } from '../../node/core/chain/chain.service.js';
import { MinichainClient, MinichainError, walletKeyOf, type Fetch, type PreparedPayment } from '../client.js';

const SEED = Buffer.alloc(32, 7);
const OWN_KEY = publicKeyOf(SEED);
const ORDER = { from: 'alice', to: 'bob', amountCents: 500 };

interface Rig {
  readonly rest: RestApp;
  readonly url: string;
  readonly chain: ChainService;
  readonly client: MinichainClient;
}

/** Alice has one spendable reward of 50 coins, and two that are immature. */
async function start(settings: Record<string, string> = {}): Promise<Rig> {
  const rest = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true', ...settings });
  onTestFinished(() => rest.close());
  const chain = rest.node.app.get(ChainService);
  earn(chain, 'alice', 3);
  const url = `http://127.0.0.1:${rest.port}`;
  return { rest, url, chain, client: new MinichainClient(url) };
}

/** Delivers every request, but loses the responses to the first `count` posts, whose bodies it adds to `posted`. */
function losing(count: number, posted: unknown[] = []): Fetch {
  return async (url, init) => {
    const response = await fetch(url, init);
    if (init.method === 'POST' && posted.push(init.body) <= count) throw new TypeError('fetch failed');
    return response;
  };
}

function confirm(chain: ChainService, { bytes }: PreparedPayment): void {
  accept(chain, minePaying(chain.tip, 'eve', [decodeTransaction(bytes)]));
}

describe('pay', () => {
  it('pays the amount and a default fee of one cent, and returns the change', async () => {
    const { client } = await start();
    const paid = await client.pay(ORDER);
    expect(paid).toEqual({ id: expect.any(String), status: 'pending', feeCents: 1, changeCents: 4_499 });
    expect(await client.balance('Bob')).toMatchObject({ spendableCents: 0, pendingCents: 500 });
    await client.mine(1, { to: 'carol' });
    expect(await client.waitFor(paid.id)).toMatchObject({ status: 'confirmed', feeCents: 1 });
    expect(await client.balance('bob')).toMatchObject({ spendableCents: 500, pendingCents: 0 });
    expect(await client.balance('carol')).toMatchObject({ immatureCents: 5_001 });
  });

  it('pays a key through a proxy that does not publish /peers', async () => {
    const proxied: Fetch = (url, init) => fetch(url.replace('/peers', '/hidden'), init);
    const client = new MinichainClient((await start()).url, { fetch: proxied });
    expect(await client.pay({ ...ORDER, to: OWN_KEY.toString('hex') })).toMatchObject({ status: 'pending' });
  });

  it('warns once of a misspelt fee, and pays the default', async () => {
    const warnings: string[] = [];
    const client = new MinichainClient((await start()).url, { onWarning: (warning) => void warnings.push(warning) });
    const [misspelt, annotated] = [
      { ...ORDER, fee: 50 },
      { ...ORDER, feeCents: 1, invoice: 7 },
    ];
    for (const order of [misspelt, misspelt, annotated]) expect(await client.pay(order)).toMatchObject({ feeCents: 1 });
    expect(warnings).toEqual([expect.stringMatching(/"fee" .* ignored.*`feeCents`/)]);
  });

  it('spends a whole output without change or fee', async () => {
    const { client } = await start();
    const { id } = await client.pay({ ...ORDER, amountCents: 5_000, feeCents: 0 });
    const outputs = [{ owner: walletKeyOf('bob'), amountCents: 5_000 }];
    expect(await client.transaction(id)).toMatchObject({ outputs, feeCents: 0 });
  });

  it('lets concurrent payments from one output all succeed, also after one that fails', async () => {
    const { client } = await start();
    const amounts = [100, 9_999, 100, 100];
    const results = await Promise.allSettled(amounts.map((amountCents) => client.pay({ ...ORDER, amountCents })));
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled', 'fulfilled']);
    expect(await client.balance('bob')).toMatchObject({ pendingCents: 300 });
  });

  it('gives up unsent if an earlier payment of the wallet outlasts its timeout', async () => {
    const { client } = await start();
    const [asked, allowed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    await client.pay({ ...ORDER, to: publicKeyLine(OWN_KEY) });
    const sign = async (bytes: Uint8Array): Promise<Uint8Array> => {
      asked.resolve();
      await allowed.promise;
      return signerOf(SEED)(bytes);
    };
    const order = { from: { publicKey: OWN_KEY, sign }, to: 'shop', amountCents: 100 };
    const first = client.pay(order);
    await asked.promise;
    await expect(client.pay(order, { timeoutMs: 1 })).rejects.toThrow('the payment was not sent');
    const third = client.pay(order);
    allowed.resolve();
    await Promise.all([first, third]);
    expect(await client.balance('shop')).toMatchObject({ pendingCents: 200 });
  });

  it('fails if another client has made an equal payment', async () => {
    const { url, client } = await start();
    const late: Fetch = async (target, init) => {
      if (init.method === 'POST') await client.pay(ORDER);
      return fetch(target, init);
    };
    const paying = new MinichainClient(url, { fetch: late }).pay(ORDER);
    await expect(paying).rejects.toMatchObject({ code: 'payment-known', problem: { outcome: 'refused' } });
    expect(await client.balance('bob')).toMatchObject({ pendingCents: 500 });
  });

  it('prepares an equal order again only after the first is posted', async () => {
    const { client } = await start();
    const first = await client.preparePayment(ORDER);
    const problem = { id: first.id, body: first.body };
    await expect(client.preparePayment(ORDER)).rejects.toMatchObject({ code: 'payment-prepared', problem });
    await client.postPayment(first);
    await client.postPayment(await client.preparePayment(ORDER));
    expect(await client.balance('bob')).toMatchObject({ pendingCents: 1_000 });
  });

  it('needs `force` for a probable mistake', async () => {
    const { client } = await start();
    const key = OWN_KEY.toString('hex');
    await client.pay({ ...ORDER, to: key });
    const refusal = { code: 'doubtful-recipient' };
    for (const to of ['b11d78aa', mistype(key), mistype(walletKeyOf('shop')), mistype(walletKeyOf('rest'))]) {
      await expect(client.pay({ ...ORDER, to })).rejects.toMatchObject({
        ...refusal,
        problem: { outcome: 'not-sent' },
      });
      await expect(client.mine(1, { to })).rejects.toMatchObject(refusal);
    }
    await expect(client.preparePayment({ ...ORDER, feeCents: 501 })).rejects.toMatchObject({ code: 'high-fee' });
    expect(await client.status()).toMatchObject({ height: 3, mempool: { transactions: 1 } });
    await client.pay({ ...ORDER, to: 'b11d78aa', feeCents: 501 }, { force: true });
    await client.mine(1, { to: 'b11d78aa', force: true });
    expect(await client.balance('b11d78aa')).toMatchObject({ spendableCents: 500 });
  });

  it('retries a lost response with the same bytes', async () => {
    const { url } = await start();
    const posted: unknown[] = [];
    const client = new MinichainClient(url, { fetch: losing(2, posted) });
    expect(await client.pay(ORDER)).toMatchObject({ wasKnown: true, wasRepeated: true });
    expect(posted).toEqual([posted[0], posted[0], posted[0]]);
    expect(await client.balance('bob')).toMatchObject({ pendingCents: 500 });
  });

  it('is uncertain if its request is lost, and another client makes an equal payment before the retry', async () => {
    const { url, client } = await start();
    let posts = 0;
    // The second post arrives, but must not make the third look like the repeat of a successful one.
    const overtaken: Fetch = async (target, init) => {
      if (init.method !== 'POST' || ++posts > 2) return fetch(target, init);
      await (posts === 1 ? client.pay(ORDER) : fetch(target, init));
      throw new TypeError('fetch failed');
    };
    const paying = new MinichainClient(url, { fetch: overtaken }).pay(ORDER);
    await expect(paying).rejects.toMatchObject({ code: 'payment-known', problem: { outcome: 'uncertain' } });
    expect(await client.balance('bob')).toMatchObject({ pendingCents: 500 });
  });

  it('refuses the idempotency key of another payment', async () => {
    const { client } = await start();
    const post = async () => client.postPayment({ ...(await client.preparePayment(ORDER)), idempotencyKey: 'k' });
    await post();
    await expect(post()).rejects.toMatchObject({ code: 'idempotency-key-reused', problem: { outcome: 'refused' } });
    expect(await client.balance('bob')).toMatchObject({ pendingCents: 500 });
  });

  it('fails over to another node without a pause', async () => {
    const { url } = await start();
    const client = new MinichainClient([url, `${url}/`], { fetch: losing(1) });
    const paid = await client.pay(ORDER, { onRetry: () => expect.unreachable() });
    expect(paid).toMatchObject({ wasKnown: true, wasRepeated: true });
    expect(await client.balance('bob')).toMatchObject({ pendingCents: 500 });
  });

  it('stays uncertain if failover hides a lost response, and the next node knows a rival', async () => {
    const [first, second] = [await start(), await start()];
    const payment = await first.client.preparePayment(ORDER);
    const rival = { code: 'txn-mempool-conflict', conflictsWith: '0'.repeat(64) };
    const lossy = losing(1);
    const refusing: Fetch = (target, init) =>
      target === `${second.url}/payments`
        ? Promise.resolve(Response.json(rival, { status: 409 }))
        : lossy(target, init);
    const client = new MinichainClient([first.url, second.url], { fetch: refusing });
    const problem = { outcome: 'uncertain', mayHaveArrived: true };
    await expect(client.postPayment(payment)).rejects.toMatchObject({ status: 409, problem });
    expect(await first.client.balance('bob')).toMatchObject({ pendingCents: 500 });
  });

  it('says that the node had an equal payment of another caller, also after a full mempool', async () => {
    const { url, client } = await start();
    const payment = await client.preparePayment(ORDER);
    await client.pay(ORDER);
    const full = [Response.json({ code: 'mempool-full' }, { status: 503 })];
    const other = new MinichainClient(url, { fetch: async (target, init) => full.pop() ?? fetch(target, init) });
    expect(await other.postPayment(payment)).toEqual({ id: payment.id, status: 'pending', wasKnown: true });
  });

  it('says that nothing was sent without a connection, or without enough money', async () => {
    const { rest, url, client } = await start();
    const unsent = { problem: { outcome: 'not-sent', mayHaveArrived: false } };
    await expect(client.pay({ ...ORDER, amountCents: 99_999 })).rejects.toMatchObject(unsent);
    const payment = await client.preparePayment(ORDER);
    const closed: Fetch = () => Promise.reject(Object.assign(new Error('connect'), { code: 'ECONNREFUSED' }));
    for (const nodes of [url, [url, `http://localhost:${rest.port}`]]) {
      const posting = new MinichainClient(nodes, { fetch: closed }).postPayment(payment, { timeoutMs: 40 });
      await expect(posting).rejects.toMatchObject(unsent);
    }
  });

  it('names the payment when it gives up, so that it can be posted again', async () => {
    const { url, client } = await start();
    const busy = new Response('{}', { status: 503, headers: { 'retry-after': '3600' } });
    const lossy = new MinichainClient(url, {
      fetch: (target, init) => fetch(target, init).then((response) => (init.method === 'POST' ? busy : response)),
    });
    const error: unknown = await lossy.pay(ORDER).catch((cause: unknown) => cause);
    if (!(error instanceof MinichainError)) expect.unreachable();
    const payment = error.problem as Pick<PreparedPayment, 'id' | 'body'>;
    expect(error.detail).toContain(`payment ${payment.id} may have arrived`);
    expect(await client.postPayment(payment)).toEqual({
      id: payment.id,
      status: 'pending',
      wasKnown: true,
      wasRepeated: true,
    });
    expect(await client.balance('bob')).toMatchObject({ pendingCents: 500 });
  });

  it.each([
    [[500], true],
    [[503, 401], true],
    [[401], false],
    [[503, 409], true],
  ])('says whether a payment may have arrived after the statuses %j', async (statuses, mayHaveArrived) => {
    const left = [...statuses];
    const failing: Fetch = () =>
      Promise.resolve(Response.json({ code: 'x', detail: 'x' }, { status: left.shift() ?? 200 }));
    const payment = { id: '0'.repeat(64), body: { payment: '04' } };
    const posting = new MinichainClient('http://node', { fetch: failing }).postPayment(payment);
    await expect(posting).rejects.toMatchObject({ status: statuses.at(-1), problem: { mayHaveArrived } });
  });

  it("carries the payment's id after a timeout", async () => {
    const { url, client } = await start();
    const payment = await client.preparePayment(ORDER);
    const silent: Fetch = (_url, { signal }) =>
      new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))));
    const posting = new MinichainClient(url, { fetch: silent }).postPayment(payment, { timeoutMs: 20 });
    await expect(posting).rejects.toMatchObject({ code: 'timeout', problem: { id: payment.id } });
  });

  it('pays with an OpenSSH private key, and sends no part of its secret', async () => {
    const { url } = await start();
    const sent: string[] = [];
    const recording: Fetch = (target, init) => {
      sent.push(target + JSON.stringify(init));
      return fetch(target, init);
    };
    const client = new MinichainClient(url, { fetch: recording });
    await client.pay({ ...ORDER, to: publicKeyLine(OWN_KEY) });
    const from = privateKeyFile({ publicKey: OWN_KEY, seed: SEED });
    const { id } = await client.pay({ from, to: 'shop', amountCents: 100 });
    expect(await client.transaction(id)).toMatchObject({ payer: OWN_KEY.toString('hex') });
    expect(sent.join()).not.toMatch(new RegExp(`PRIVATE|${SEED.toString('hex')}`));
  });

  it('does not post what an external signer has signed with another key', async () => {
    const { client } = await start();
    const from = { publicKey: Buffer.from(walletKeyOf('alice'), 'hex'), sign: signerOf(SEED) };
    await expect(client.pay({ ...ORDER, from })).rejects.toMatchObject({ code: 'bad-sig', status: undefined });
  });

  it("resolves the node's id although it is no valid name", async () => {
    const { client } = await start({ MINICHAIN_NODE_NODE_ID: 'pi.local' });
    await client.pay({ ...ORDER, to: 'pi.local' });
    await client.pay({ from: 'pi.local', to: 'shop', amountCents: 99 });
    expect(await client.balance('pi.local')).toMatchObject({ pendingCents: 400 });
    await expect(client.balance('pi.locale')).rejects.toMatchObject({ code: 'bad-wallet' });
  });

  it('says how many blocks a reward still needs, and pays after exactly those', async () => {
    const { client } = await start();
    const order = { ...ORDER, amountCents: 12_000 };
    const problem = { missingCents: 7_001, maxAmountCents: 4_999, blocksToMature: 2 };
    await expect(client.pay(order)).rejects.toMatchObject({ code: 'insufficient-funds', problem });
    await client.mine(1);
    await expect(client.pay(order)).rejects.toMatchObject({ problem: { blocksToMature: 1 } });
    await client.mine(1);
    expect(await client.pay(order)).toMatchObject({ changeCents: 2_999 });
  });

  it.each([
    [{ amountCents: 0 }, 'bad-amount'],
    [{ amountCents: -1 }, 'bad-amount'],
    [{ amountCents: 5.5 }, 'bad-amount'],
    [{ amountCents: NaN }, 'bad-amount'],
    [{ amountCents: 2 ** 53 }, 'bad-amount'],
    [{ amountCents: '5' as never }, 'bad-argument'],
    [{ feeCents: -1 }, 'bad-amount'],
    [{ to: 'bob smith' }, 'bad-wallet'],
    [{ to: undefined as never }, 'bad-argument'],
    [{ from: '~/.ssh/id_ed25519' }, 'bad-wallet'],
    [{ from: walletKeyOf('alice') }, 'bad-key'],
    [{ from: publicKeyLine(OWN_KEY) }, 'bad-key'],
    [{ from: SEED as never }, 'bad-key'],
  ])('refuses an order without a request (%#)', async (change, code) => {
    const client = new MinichainClient('http://node', { fetch: () => expect.unreachable() });
    await expect(client.pay({ ...ORDER, ...change }, { timeoutMs: 1 })).rejects.toMatchObject({ code });
  });
});

it('postPayment names the rival of a refused payment', async () => {
  const { client } = await start();
  const second = await client.preparePayment({ ...ORDER, to: 'eve' });
  const first = await client.pay(ORDER);
  await expect(client.postPayment(second)).rejects.toMatchObject({
    code: 'txn-mempool-conflict',
    detail: expect.stringContaining('another payment of this wallet was first'),
    problem: { id: second.id, conflictsWith: first.id, outcome: 'refused', mayHaveArrived: false },
  });
});

it.each([
  ['a held request', {}],
  ['a poll', { onProgress: () => expect.unreachable() }],
])('waitFor ends at once for a dropped payment, in %s', async (_how, options) => {
  const { chain, client } = await start();
  const winner = await client.preparePayment({ ...ORDER, to: 'eve' });
  const { id } = await client.pay(ORDER);
  confirm(chain, winner);
  await expect.poll(async () => (await client.transaction(id)).status).toBe('dropped');
  await expect(client.waitFor(id, options)).rejects.toMatchObject({
    code: 'payment-dropped',
    detail: expect.stringContaining(winner.id),
    problem: { id, reason: 'bad-txns-inputs-missingorspent', conflictsWith: winner.id },
  });
});

it('says how to get a network with coins', async () => {
  const rest = await startRestApp();
  onTestFinished(() => rest.close());
  const client = new MinichainClient(`http://127.0.0.1:${rest.port}`);
  const error = { code: 'no-coins', detail: expect.stringContaining('--coins') };
  await expect(client.pay(ORDER)).rejects.toMatchObject(error);
  await expect(client.balance('alice')).rejects.toMatchObject(error);
});
