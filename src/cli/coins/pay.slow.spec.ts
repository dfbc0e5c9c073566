// What `pay` does about other payers, lost responses and too little money, against a real node in this process.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { begin, run, type Running } from '../../../test/support/cli-rig.js';
import { earn } from '../../../test/support/coins.js';
import { mistype } from '../../../test/support/mistype.js';
import { startPaymentProxy, type OnPost } from '../../../test/support/payment-proxy.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { isolateWalletTurns } from '../../../test/support/wallet-turns.js';
import { MinichainClient } from '../../client/minichain-client.js';
import { walletKeyOf } from '../../client/payments/wallets.js';
import { publicKeyOf } from '../../consensus/ed25519.js';
import { publicKeyLine } from '../../consensus/ssh-signature.js';
import { ChainService } from '../../node/core/chain/chain.service.js';
import { MinerService } from '../../node/core/miner/miner.service.js';
import { EXIT } from '../kit/exit.js';

const ORDER = { from: 'alice', to: 'bob', amountCents: 500 };

interface Rig {
  readonly app: RestApp;
  readonly url: string;
  readonly api: MinichainClient;
  readonly cli: (line: string) => ReturnType<typeof run>;
  readonly centsOf: (wallet: string) => Promise<number>;
}

isolateWalletTurns();

function lockFolder(): string {
  return join(tmpdir(), `minichain-wallets-${process.geteuid?.() ?? 'user'}`);
}

/** Alice gets the rewards of the first blocks. The last two are immature. */
async function start(rewards = 3, settings: Record<string, string> = {}): Promise<Rig> {
  const app = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true', ...settings });
  onTestFinished(() => app.close());
  earn(app.node.app.get(ChainService), 'alice', rewards);
  const url = `http://127.0.0.1:${app.port}`;
  const api = new MinichainClient(url);
  const centsOf = (wallet: string): Promise<number> =>
    api.balance(wallet).then(({ spendableCents, pendingCents }) => spendableCents + pendingCents);
  return { app, url, api, centsOf, cli: (line) => run([...line.split(' '), '--url', url]) };
}

async function payThrough({ url }: Rig, onPost: OnPost): Promise<Running> {
  return begin(['pay', 'alice', 'bob', '5', '--url', await startPaymentProxy(url, onPost)]);
}

/** Runs the advised command that starts with `verb`. */
async function follow(advice: string, verb: string): Promise<void> {
  const line = new RegExp(`^ {2}minichain (${verb} .*)$`, 'm').exec(advice)?.[1] ?? expect.unreachable(advice);
  expect(await run(line.split(' '))).toMatchObject({ code: EXIT.ok });
}

describe('turns', () => {
  it('make twenty equal commands at once pay twenty times', async () => {
    const { cli, centsOf } = await start();
    const results = await Promise.all(Array.from({ length: 20 }, () => cli('pay alice bob 1')));
    expect(results.filter(({ code }) => code !== EXIT.ok)).toEqual([]);
    expect(await centsOf('bob')).toBe(2_000);
  });

  it('end with the post, and not with the wait', async () => {
    const { url, api, cli } = await start();
    const waiting = begin(['pay', 'alice', 'bob', '5', '--wait', '--url', url]);
    await expect.poll(() => waiting.out).toContain('id ');
    expect(await cli('pay alice bob 5')).toMatchObject({ code: EXIT.ok });
    await api.mine(1);
    expect(await waiting.code).toBe(EXIT.ok);
  });

  it('say why a command waits, and are freed when their holder is killed', async () => {
    const { url, cli, centsOf } = await start();
    await cli('pay alice bob 5');
    const hold = `globalThis.lock = new (require('better-sqlite3'))(process.argv[1]).exec('BEGIN EXCLUSIVE');
      console.log('locked'); process.stdin.resume();`;
    const holder = spawn(process.execPath, [
      '-e',
      hold,
      ...readdirSync(lockFolder()).map((name) => join(lockFolder(), name)),
    ]);
    onTestFinished(() => void holder.kill());
    await once(holder.stdout, 'data');

    expect((await cli('pay alice bob 5 --timeout 1')).err).toMatch(
      /not sent: .* another `pay` command .* using alice\n.*suspended/,
    );
    expect(await cli('pay bob carol 1')).toMatchObject({ code: EXIT.ok });
    const waiting = begin(['pay', 'alice', 'dave', '5', '--url', url]);
    await expect.poll(() => waiting.err).toContain('using alice; waiting');
    holder.kill('SIGKILL');
    expect(await waiting.code).toBe(EXIT.ok);
    expect(await centsOf('dave')).toBe(500);
  });

  it('are skipped if no lock can be made', async () => {
    const { cli } = await start();
    writeFileSync(lockFolder(), '');
    expect(await cli('pay alice bob 5')).toMatchObject({ code: EXIT.ok });
  });

  it.skipIf(process.platform === 'win32').each(['is a link', 'others can write', 'another user owns'])(
    'use no folder that %s',
    async (fault) => {
      const { cli } = await start();
      if (fault === 'is a link') symlinkSync(temporaryDirectory(), lockFolder());
      else if (fault === 'another user owns') {
        const geteuid = vi.spyOn(process, 'geteuid').mockReturnValue(process.geteuid!() + 1);
        onTestFinished(() => geteuid.mockRestore());
        mkdirSync(lockFolder(), { mode: 0o700 });
      } else {
        mkdirSync(lockFolder());
        chmodSync(lockFolder(), 0o777);
      }
      expect(await cli('pay alice bob 5')).toMatchObject({ code: EXIT.ok });
      expect(readdirSync(lockFolder())).toEqual([]);
    },
  );
});

describe('a post', () => {
  it('fails if another machine has made an equal payment', async () => {
    const rig = await start();
    const paying = await payThrough(rig, (deliver) => rig.api.pay(ORDER).then(deliver));
    expect([await paying.code, paying.out]).toEqual([EXIT.failed, '']);
    expect(paying.err).toContain('refused: the node already had an equal payment, so this command added none');
    expect(await rig.centsOf('bob')).toBe(500);
  });

  it('succeeds after its own response was lost', async () => {
    const rig = await start();
    const paying = await payThrough(rig, (deliver, earlier) =>
      deliver().then((answer) => (earlier > 0 ? answer : undefined)),
    );
    expect(await paying.code).toBe(EXIT.ok);
    expect(await rig.centsOf('bob')).toBe(500);
  });

  it('is uncertain if its request is lost, and another machine makes an equal payment before the retry', async () => {
    const rig = await start();
    const paying = await payThrough(rig, (deliver, earlier) =>
      earlier === 0 ? rig.api.pay(ORDER).then(() => undefined) : deliver(),
    );
    expect([await paying.code, paying.out]).toEqual([EXIT.failed, '']);
    expect(paying.err).toMatch(/uncertain: the node has this payment, but cannot tell.*payment-known/);
    expect(await rig.centsOf('bob')).toBe(500);
  });

  it('is refused for a rival, and is not signed again', async () => {
    const rig = await start();
    const paying = await payThrough(rig, (deliver) => rig.api.pay({ ...ORDER, to: 'eve' }).then(deliver));
    expect(await paying.code).toBe(EXIT.failed);
    expect(paying.err).toMatch(/refused: .*\nAnother payment of this wallet was first:\n.*\n.*run this command again/);
    expect([await rig.centsOf('bob'), await rig.centsOf('eve')]).toEqual([0, 500]);
  });

  it('stays uncertain if the refusal follows a post without a verdict', async () => {
    const rig = await start();
    const paying = await payThrough(rig, async (deliver, earlier) =>
      earlier === 0 ? undefined : rig.api.pay({ ...ORDER, to: 'eve' }).then(deliver),
    );
    expect(await paying.code).toBe(EXIT.failed);
    expect(paying.err).toMatch(/uncertain: .*HTTP 409.*may have arrived\n.*makes a second payment/);
  });
});

describe('the advice for too little money', () => {
  it('names the most that can be paid, which `all` pays', async () => {
    const { cli, centsOf } = await start();
    await cli('pay alice bob 5');
    const { err } = await cli('pay bob carol 5 --fee 0.10');
    expect(err).toMatch(/not sent: bob can spend 5, .*\nThe most that it can pay with this fee is 4.90:/);
    await follow(err, 'pay');
    expect([await centsOf('bob'), await centsOf('carol')]).toEqual([0, 490]);
    expect(await cli('pay bob carol all')).toMatchObject({
      code: EXIT.failed,
      err: expect.not.stringContaining('most'),
    });
  });

  it('counts the fee and the limit of inputs', async () => {
    const { cli, centsOf } = await start(104);
    const { err } = await cli('pay alice bob 5000');
    expect(err).toContain('one payment can spend\nThe most that it can pay with this fee is 4999.99:');
    await follow(err, 'pay alice alice');
    expect(await cli('pay alice bob 5000')).toMatchObject({ code: EXIT.ok });
    expect(await centsOf('bob')).toBe(500_000);
  });

  it('`all` says what it leaves out', async () => {
    const { out, err } = await (await start(104)).cli('pay alice bob all --json');
    expect(JSON.parse(out)).toMatchObject({ amountCents: 499_999, changeCents: 0 });
    expect(err).toMatch(/leaves out 100, because .* 100 outputs\n.*leaves out 100 in immature rewards/);
  });

  it('mines enough across halvings, and is not to mine if that cannot help', async () => {
    const { api, cli } = await start(0, { MINICHAIN_COINS_HALVING_INTERVAL: '2' });
    expect((await cli('pay alice bob 150')).err).not.toContain('mine');
    await follow((await cli('pay alice bob 140')).err, 'mine');
    expect(await cli('pay alice bob 140')).toMatchObject({ code: EXIT.ok });
    await api.mine(30);
    expect((await cli('pay eve bob 1')).err).toMatch(/is missing\nThe rewards have ended[^\n]*\n$/);
  });
});

describe('a probable mistake', () => {
  const KEY = publicKeyOf(Buffer.alloc(32, 7));

  it.each([
    ['0.10 --fee 1.01', EXIT.failed],
    ['all --fee 40', EXIT.failed],
    ['all --fee 40 --yes', EXIT.ok],
    ['0.10 --fee 1', EXIT.ok],
    ['5 --fee 5', EXIT.ok],
  ])('in the fee of %s gives exit code %i', async (amount, expected) => {
    const { cli, centsOf } = await start();
    const { code, err } = await cli(`pay alice bob ${amount}`);
    expect([code, (await centsOf('bob')) > 0]).toEqual([expected, expected === EXIT.ok]);
    expect(err.includes('not sent: the fee')).toBe(expected === EXIT.failed);
  });

  it('in the recipient stops `pay` and `mine --to`, unless --yes is given', async () => {
    const { api, cli } = await start();
    const before = process.cwd();
    process.chdir(temporaryDirectory());
    onTestFinished(() => process.chdir(before));
    writeFileSync('mine.pub', publicKeyLine(KEY));
    const mistakes = {
      mine: 'not your key file',
      b11d78aa: 'shortened key',
      [KEY.toString('hex').slice(0, 4)]: 'shortened key',
      [mistype(KEY.toString('hex'))]: 'nearly the key of mine.pub',
      [mistype(walletKeyOf('shop'))]: 'nearly the key of shop',
    };
    for (const [wallet, reason] of Object.entries(mistakes)) {
      for (const line of [`pay alice ${wallet} 1`, `mine --to ${wallet}`]) {
        expect(await cli(line), line).toEqual({ code: EXIT.failed, out: '', err: expect.stringContaining(reason) });
      }
    }
    expect(await api.status()).toMatchObject({ height: 3, mempool: { transactions: 0 } });
    for (const name of ['mine', 'b11d78aa']) {
      expect(await cli(`balance ${name}`)).toMatchObject({ code: EXIT.usage, out: '' });
    }
    const meant = ['pay alice mine 1 --yes', 'mine --to b11d78aa --yes', 'balance b11d78aa', 'pay alice mine.pub 1'];
    for (const line of meant) expect(await cli(line), line).toMatchObject({ code: EXIT.ok });
    writeFileSync('alice.pub', publicKeyLine(KEY));
    // The second payment is more than the practice wallet has.
    for (const amount of [1, 1_000]) {
      expect(await cli(`pay alice bob ${amount}`)).toMatchObject({
        code: EXIT.failed,
        err: expect.stringContaining('write ./alice'),
      });
    }
  });

  it('is a pending payment again with a higher fee', async () => {
    const { cli, centsOf } = await start();
    await cli('pay alice bob 5 --fee 0.02');
    const raised = await cli('pay alice bob 5 --fee 0.50');
    expect(raised).toEqual({ code: EXIT.failed, out: '', err: expect.stringContaining('pending with a lower fee') });
    for (const line of [
      'bob 5 --fee 0.02',
      'bob 5',
      'bob 6 --fee 0.50',
      'eve 5 --fee 0.50',
      'bob 5 --fee 0.50 --yes',
    ]) {
      expect(await cli(`pay alice ${line}`), line).toMatchObject({ code: EXIT.ok });
    }
    await cli('mine');
    expect(await cli('pay alice bob 5 --fee 0.60')).toMatchObject({ code: EXIT.ok });
    expect(await centsOf('bob')).toBe(3_100);
  });

  it('is recognised by a key that is pending for the payer, or in a recent block', async () => {
    const { cli } = await start();
    const key = KEY.toString('hex');
    expect(await cli(`pay alice ${key} 1`)).toMatchObject({ code: EXIT.ok });
    expect((await cli(`pay alice ${mistype(key)} 1`)).err).toContain(`That key is ${key}`);
    await cli('mine');
    expect((await cli(`mine --to ${mistype(key)}`)).err).toContain(`That key is ${key}`);
  });

  it.each([
    ['y\n', 100],
    ['\n', 0],
    ['', 0],
  ])('is put to the user at a terminal, whose answer %j pays %i', async (answer, cents) => {
    const { url, centsOf } = await start();
    const stdin = Object.assign(Readable.from([answer]), { isTTY: true });
    const { code, err } = await run(['pay', 'alice', 'b11d78aa', '1', '--fee', '2', '--url', url], {
      stdin,
      columns: 200,
    });
    expect(err).toMatch(/shortened key.*\n.*the fee of 2 .*\nPay anyway\?/);
    expect([code, await centsOf('b11d78aa')]).toEqual([cents > 0 ? EXIT.ok : EXIT.failed, cents]);
  });
});

describe('--mine', () => {
  it('mines on while other payments fill the blocks', async () => {
    const { app, api, cli } = await start();
    app.node.app.get(MinerService).limitPayments(1);
    for (let count = 0; count < 4; count++) await api.pay({ ...ORDER, feeCents: 50 });
    expect((await cli('pay alice dave 5 --mine')).out).toContain('in block 8 ');
  });

  it('stops mining if the blocks take no payments, and says so', async () => {
    const { app, api, cli } = await start();
    app.node.app.get(MinerService).limitPayments(0);
    const { err } = await cli('pay alice dave 5 --mine --timeout 4');
    expect(err).toMatch(/uncertain: .* puts no payments into its blocks/);
    expect(err).not.toContain('--mine');
    expect((await api.status()).height).toBeLessThanOrEqual(6);
  });
});
