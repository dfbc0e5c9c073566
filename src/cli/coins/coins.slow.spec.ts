// The commands for coins, against a real node in this process.
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { HASH, STATUS, run, serve } from '../../../test/support/cli-rig.js';
import { needOf } from '../../../test/support/programs.js';
import { copyBlocks, startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { makeKey } from '../../../test/support/ssh.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { isolateWalletTurns } from '../../../test/support/wallet-turns.js';
import type { MempoolPage } from '../../client/answers.js';
import { walletKeyOf } from '../../client/payments/wallets.js';
import { DEFAULT_COIN_RULES } from '../../consensus/coins/money.js';
import { EXIT } from '../kit/exit.js';

isolateWalletTurns();

const ALICE = walletKeyOf('alice');

interface CoinNode {
  readonly app: RestApp;
  /** Runs a command line, whose words are separated by spaces, on a terminal of 80 columns. */
  readonly cli: (line: string, env?: Record<string, string>) => ReturnType<typeof run>;
}

async function startNode(settings: Record<string, string> = {}): Promise<CoinNode> {
  const app = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true', ...settings });
  onTestFinished(() => app.close());
  const url = `http://127.0.0.1:${app.port}`;
  return { app, cli: (line, env) => run(line.split(' '), { env: { MINICHAIN_URL: url, ...env }, width: 80 }) };
}

/** Returns a node on which alice can spend one reward. */
async function fundedNode(): Promise<CoinNode> {
  const node = await startNode();
  await node.cli('mine --to alice');
  await node.cli('mine 2');
  return node;
}

async function pay({ cli }: CoinNode, order: string): Promise<string> {
  const { code, out, err } = await cli(`pay ${order} --json`);
  if (code !== EXIT.ok) throw new Error(err);
  return (JSON.parse(out) as { id: string }).id;
}

describe('pay', () => {
  it('prints the payment, and says that names are practice wallets', async () => {
    const { cli } = await fundedNode();
    const { code, out, err } = await cli('pay ALICE bob 5 --fee 0.10 --mine');
    expect([code, err]).toEqual([0, 'ALICE and bob are practice wallets: anybody can spend from them.\n']);
    expect(out).toMatch(
      /^payment {2}ALICE → bob 5\nfee {6}0.10\nchange {3}44.90\nid {7}[\da-f]{64}\nstate {4}in block 4 after .*\n$/,
    );
  });

  it('has a default fee of 0.01, allows none, and spends pending change', async () => {
    const { cli } = await fundedNode();
    const first = JSON.parse((await cli('pay alice bob 5.5 --json')).out) as unknown;
    expect(first).toMatchObject({ status: 'pending', feeCents: 1, changeCents: 4_449 });
    const second = JSON.parse((await cli('pay alice bob 44.49 --fee 0 --json')).out) as unknown;
    expect(second).toMatchObject({ feeCents: 0, changeCents: 0 });
  });

  it.each([
    ['5,50', 'write a point instead of the comma, as in 5.50'],
    ['0.001', 'at most two decimals'],
    ['0', 'at least 0.01'],
    ['-5', 'must not be negative'],
    ['99999999999999999999', 'must be at most'],
    ['1e3', 'is not an amount'],
    ['5 --fee 0,10', '--fee: "0,10" is not an amount'],
    ['5 --fee -1', 'must not be negative'],
  ])('refuses the amount %s before it asks a node', async (amount, message) => {
    const url = await serve({});
    const result = await run(['pay', 'alice', 'bob', ...amount.split(' '), '--url', url]);
    expect(result).toEqual({ code: EXIT.usage, out: '', err: expect.stringContaining(message) });
  });

  it('refuses whatever is no wallet, and posts nothing', async () => {
    const { cli, app } = await fundedNode();
    const directory = temporaryDirectory();
    writeFileSync(join(directory, 'name.pub'), 'bob\n');
    for (const [wallets, message] of [
      ['alice böb', 'this is not a wallet'],
      ['alice 5.50', 'this is not a wallet'],
      ['alice SHA256:uNiVztksCsDhcc0u9e8BujQXVUpKZIDTMczCvj3tD2s', 'a fingerprint does not contain the key'],
      [`alice ${ALICE.slice(1)}`, 'a key is 64 hex digits'],
      [`alice ${'0'.repeat(64)}`, 'nobody could spend'],
      [`alice ${directory}/name.pub`, 'contains no key'],
      [`alice ${directory}/missing.pub`, 'missing.pub'],
      [`${directory}/missing bob`, 'missing'],
      [`${ALICE} bob`, 'a public key cannot pay'],
    ] as const) {
      expect(await cli(`pay ${wallets} 1`), wallets).toEqual({
        code: EXIT.usage,
        out: '',
        err: expect.stringContaining(message),
      });
    }
    expect((await app.get('/mempool')).json.transactions).toBe(0);
  });

  it('says what is missing, or how many blocks a reward needs', async () => {
    const { cli } = await startNode();
    expect(await cli('pay alice bob 5')).toMatchObject({
      code: EXIT.failed,
      err: expect.stringContaining('5.01 is missing\nMining earns coins:\n  minichain mine 4 --to alice\n'),
    });
    await cli('mine --to alice');
    expect((await cli('pay alice bob 5')).err).toContain('Its rewards need 2 more blocks:\n  minichain mine 2\n');
    await cli('mine 2');
    expect((await cli('pay alice bob 50')).err).toContain('alice can spend 50, but needs 50.01 with the fee');
    expect((await cli('pay alice bob 5')).code).toBe(EXIT.ok);
  });

  it('warns of a recipient that is not in the cast, not a node, and not on the chain', async () => {
    const { cli } = await fundedNode();
    expect((await cli('pay alice bbo 1 --mine')).err).toContain('warning: bbo is new to this chain');
    expect((await cli('mine --to alcie')).err).toContain('warning: alcie is new to this chain');
    for (const known of ['bbo', 'Shop', 'rest', walletKeyOf('carol')]) {
      expect(await cli(`pay alice ${known} 1`)).toMatchObject({ code: 0, err: expect.not.stringContaining('warning') });
    }
  });

  it("accepts a node's id that is not a valid name", async () => {
    const { cli } = await startNode({ MINICHAIN_NODE_NODE_ID: 'pi.local' });
    await cli('mine 3');
    expect((await cli('pay pi.local bob 5')).out).toContain('pi.local → bob 5');
  });

  it('after a timeout, prints the id and warns of a second payment', async () => {
    const { cli, app } = await fundedNode();
    const { code, err } = await cli('pay alice bob 5 --wait --timeout 1 --json');
    const [{ id }] = (await app.get('/mempool')).json.entries as [{ id: string }];
    expect(code).toBe(EXIT.failed);
    expect(err).toContain(`again makes a second payment. To follow the first:\n  minichain tx ${id}\n`);
  });

  it('repeats a post with the same bytes, and is refused if the mempool stays full', async () => {
    const { app } = await fundedNode();
    const wallet = (await app.get(`/wallets/${ALICE}`)).json as unknown;
    const bodies: string[] = [];
    const url = await serve({
      'GET /network': () => ({ body: { genesis: HASH, coins: DEFAULT_COIN_RULES } }),
      'GET /status': () => ({ body: STATUS }),
      'GET /peers': () => ({ body: { peers: [] } }),
      'GET /wallets/:id?limit=1000': () => ({ body: wallet }),
      'GET /wallets/:id/activity': () => ({ body: { items: [], next: null } }),
      'POST /payments': (body) => {
        bodies.push(body);
        return { status: 503, body: { code: 'mempool-full', detail: 'the mempool is full' } };
      },
    });
    const { code, out, err } = await run(['pay', 'alice', 'bob', '5', '--timeout', '1', '--url', url]);
    expect([code, out]).toEqual([EXIT.failed, '']);
    expect(err).toMatch(/\nminichain: refused: the mempool is full \(mempool-full, HTTP 503\)\n$/);
    expect(bodies.length).toBeGreaterThan(1);
    expect(new Set(bodies).size).toBe(1);
  });
});

const keygen = needOf('ssh-keygen');

describe.skipIf(keygen.isMissing)(`one's own OpenSSH key${keygen.note}`, () => {
  it.each(['', 'a passphrase'])('receives and pays, with the passphrase %j', async (passphrase) => {
    const { cli } = await startNode();
    const directory = temporaryDirectory();
    const key = makeKey(directory, 'ed25519', passphrase);
    const askpass = join(directory, 'askpass');
    writeFileSync(askpass, `#!/bin/sh\necho '${passphrase}'\n`);
    chmodSync(askpass, 0o700);
    const env = { PATH: process.env['PATH'] ?? '', SSH_ASKPASS: askpass, SSH_ASKPASS_REQUIRE: 'force' };
    await cli(`mine 3 --to ${key}.pub`);
    expect(await cli(`pay ${key} bob 5 --mine`, env)).toMatchObject({
      code: EXIT.ok,
      err: 'bob is a practice wallet: anybody can spend from it.\n',
    });
    expect((await cli('balance bob')).out).toMatch(/^bob +5 +0 +0 +5 +0$/m);
    expect(await cli(`pay bob ${key} 1`)).toMatchObject({ code: EXIT.ok, out: expect.stringContaining('bob → ') });
  });
});

describe('balance', () => {
  it('shows what is spendable, pending and immature, with the public keys and the outputs', async () => {
    const node = await startNode();
    await node.cli('mine 4 --to alice');
    await pay(node, 'alice zoe 5 --fee 0.10');
    const { out } = await node.cli('balance alice Zoe eve --outputs');
    expect(out.split('\n').slice(0, 9)).toEqual([
      'wallet  spendable  pending  immature  total  net pending',
      'alice          50    44.90       100    200        -5.10',
      'Zoe             0     5.00         0      0         5.00',
      'eve             0     0.00         0      0         0.00',
      '',
      'alice can spend 94.90 now, and will have 194.90 once the payments are mined.',
      '',
      'wallet  public key',
      `alice   ${ALICE}`,
    ]);
    expect(out).toMatch(/:1 +44.90 +payment +pending\n.*:0 +50.00 +reward +4 +immature for 2 blocks\n/);
    expect(out).toContain('eve has no unspent outputs');
    expect(out).not.toMatch(/.{81}/);
    const { wallets } = JSON.parse((await node.cli(`balance ${ALICE} --json`)).out) as { wallets: object[] };
    expect(wallets).toMatchObject([{ name: 'alice', key: ALICE, spendableCents: 5_000, pendingCents: 4_490 }]);
    expect(wallets[0]).not.toHaveProperty('outputs');
  });

  it('reads several pages of outputs, and says if there are more', async () => {
    const { cli } = await startNode();
    await cli('mine 105 --to alice --json');
    const all = (await cli('balance alice --outputs --limit 105')).out;
    expect(all.match(/ reward /g)).toHaveLength(105);
    expect(all).not.toContain('--limit');
    expect((await cli('balance alice --outputs')).out).toContain('the newest 20 are shown: raise --limit');
  });
});

it('mine --to says when the rewards have ended, and how to get a new chain', async () => {
  const { cli } = await startNode({ MINICHAIN_COINS_REWARD: '0.02', MINICHAIN_COINS_HALVING_INTERVAL: '2' });
  expect((await cli('mine 3 --to alice')).err).not.toContain('ended');
  const { code, err } = await cli('mine --to alice');
  expect(code).toBe(EXIT.ok);
  expect(err).toMatch(/the rewards ended with block 3, .*\n {2}minichain lab new-chain --coins\n$/);
});

it.each(['pay alice bob 5', 'balance alice', 'mine --to alice'])(
  '%s says how to get a network with coins',
  async (line) => {
    // This node has no lab.
    const url = await serve({ 'GET /network': () => ({ body: { genesis: HASH } }) });
    expect(await run([...line.split(' '), '--url', url])).toEqual({
      code: EXIT.failed,
      out: '',
      err: expect.stringMatching(/no coins\. .*\n {2}minichain cluster --coins\n$/),
    });
  },
);

describe('the commands that read the chain', () => {
  it('say why a payment waits, and list the payments as blocks take them', async () => {
    const node = await startNode();
    const { app, cli } = node;
    await cli('mine 2 --to alice');
    await cli('mine 2');
    await Promise.all(Array.from({ length: 100 }, (_, n) => app.post('/blocks', { data: `entry ${n}` })));
    const parent = await pay(node, 'alice bob 5 --fee 0');
    const child = await pay(node, 'bob carol 1 --fee 0.90');
    const best = await pay(node, 'alice dave 5 --fee 0.50');
    const bytes = (await app.get(`/transactions/${best}?format=hex`)).text.trim().length / 2;

    const { out } = await cli('mempool');
    expect(out.match(/\w+ → \w+/g)).toEqual(['alice → dave', 'alice → bob', 'bob → carol']);
    expect(out).toMatch(new RegExp(`0.50 +${(50 / bytes).toFixed(4)} +alice`));
    expect(out).toContain('3 payments, 100 entries pending');
    const idsAt = async (query: string): Promise<string[]> =>
      (JSON.parse((await app.get(`/mempool?${query}`)).text) as MempoolPage).entries.map(({ id }) => id);
    expect(await idsAt('offset=100')).toEqual([parent, child, best]);
    expect([...(await idsAt('order=mining')), ...(await idsAt('order=mining&offset=100'))]).toEqual([
      best,
      parent,
      child,
      ...(await idsAt('offset=0')),
    ]);

    expect((await cli(`tx ${best}`)).out).toContain('no other payment is ahead of it');
    const { out: waiting } = await cli(`tx ${child}`);
    expect(waiting).toContain('it waits for its parent, and 2 payments are ahead of it');
    expect(waiting).not.toMatch(/next\s+block/);
    const { err } = await cli('pay dave eve 1 --fee 0 --wait --timeout 2');
    expect(err.replaceAll(/\s+/g, ' ')).toContain('3 payments are ahead of it');
  });

  it('show a payment, and do not count it as an entry', async () => {
    const node = await fundedNode();
    const { cli } = node;
    const id = await pay(node, 'alice zoe 5 --fee 0.10');
    const zoe = `${walletKeyOf('zoe').slice(0, 8)}…`;
    await cli('submit hello');
    expect((await cli('mempool')).out).toMatch(
      new RegExp(`0.10 +0.0\\d{3} +alice → ${zoe} 5\n.* hello\n1 payment, 1 entry pending`, 's'),
    );
    await cli('mine');

    const flow = new RegExp(
      `input +alice +50.00 +spends \\S+:0\noutput 0 +${zoe} +5.00\noutput 1 +alice +44.90 +change\nfee +0.10 +for the miner\n`,
    );
    expect((await cli(`tx ${id.slice(0, 8)}`)).out).toMatch(flow);
    const block = (await cli('block 4')).out;
    expect(block).toMatch(flow);
    expect(block).toContain('reward and fees → rest 50.10');
    expect((await cli('chain')).out).toMatch(new RegExp(` rest +1 +1 +alice → ${zoe} 5\n`));
    expect((await cli('search zoe')).out).toMatch(/^payment +4 .* alice → zoe 5\n1 hit/m);
    expect(JSON.parse((await cli(`search ${id} --json`)).out)).toMatchObject({
      hits: [{ kind: 'payment', id, payer: ALICE }],
    });
  });

  it('name the rival of a dropped payment, whose wait ends', async () => {
    const [one, other] = [await fundedNode(), await startNode()];
    await copyBlocks(one.app, other.app, 1, 3);
    const waiting = one.cli('pay alice shop 5 --wait');
    const pending = async (): Promise<{ id: string }[]> =>
      (await one.app.get('/mempool')).json.entries as { id: string }[];
    await expect.poll(pending).toHaveLength(1);
    const [lost] = await pending();
    const rival = await pay(other, 'alice eve 5 --mine');
    await copyBlocks(other.app, one.app, 4, 4);

    const { code, err } = await waiting;
    expect([code, err]).toEqual([EXIT.failed, expect.stringContaining(rival)]);
    expect(err).not.toContain('second payment');
    expect((await one.cli(`tx ${lost?.id}`)).out).toMatch(new RegExp(`state +dropped\nrival +${rival}\n`));
  });

  it("verify a payment's proof", async () => {
    const node = await fundedNode();
    const id = await pay(node, 'alice bob 5 --mine');
    const file = join(temporaryDirectory(), 'payment.json');
    await node.cli(`proof ${id} --out ${file}`);
    expect(await node.cli(`verify ${file}`)).toMatchObject({ code: EXIT.ok, out: expect.stringMatching(/payment/) });
    expect(JSON.parse((await node.cli(`verify ${file} --json`)).out)).toMatchObject({ payment: { payer: ALICE } });
  });
});
