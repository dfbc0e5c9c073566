import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
  mkdirSync,
} from 'node:fs';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { needOf } from '../../../test/support/programs.js';
import { startRestApp } from '../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { isolateWalletTurns } from '../../../test/support/wallet-turns.js';
import { EXIT } from '../kit/exit.js';
import { writeNewFile } from '../kit/files/new-file.js';

vi.mock('../kit/files/new-file.js', { spy: true });
isolateWalletTurns();

beforeEach(() => {
  const before = process.cwd();
  process.chdir(temporaryDirectory());
  return () => process.chdir(before);
});

async function startCli(settings = {}): Promise<(line: string) => ReturnType<typeof run>> {
  const app = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true', ...settings });
  onTestFinished(() => app.close());
  const env = { MINICHAIN_URL: `http://127.0.0.1:${app.port}`, PATH: '' };
  return (line) => run(line.split(' '), { env });
}

it('makes a wallet that earns and pays without ssh-keygen, and is not confused with its bare name', async () => {
  const cli = await startCli();
  const { key } = JSON.parse((await cli('wallet new ada --json')).out) as { key: string };
  expect(statSync('ada').mode & 0o777).toBe(0o600);
  expect((await cli('mine 3 --to ada.pub')).code).toBe(EXIT.ok);
  expect((await cli('pay ./ada bob 2 --mine')).out).toContain('./ada → bob 2');
  expect((await cli('balance ada.pub')).out).toContain(key);
  expect((await cli('pay ada.pub bob 1')).err).toContain('a public key cannot pay: name the secret key, ./ada');
  expect((await cli('pay bob ADA 1')).err).toContain('ADA is a name, and not your key file: write ada.pub');
  expect((await cli('balance ./adaa')).err).toMatch(/cannot read .*adaa/);
  rmSync('ada.pub');
  expect((await cli('balance ./ada')).out).toContain(key);
  expect((await cli('wallet watch ./ada --once')).out).toContain('balance 147.99 at block 4');
  for (const line of ['balance ada', 'wallet watch ada --once', 'mine --to ada', 'pay bob ada 1', 'pay ada bob 1']) {
    const { code, out, err } = await cli(line);
    expect([code === EXIT.ok, out], line).toEqual([false, '']);
    expect(err, line).toContain('ada is a name, and not your key file');
  }
});

it.each([
  ['ada', './ada', 'ada.pub'],
  ['my keys/ada', "'./my keys/ada'", "'my keys/ada.pub'"],
  ['-ada', './-ada', './-ada.pub'],
])('says how to name the wallet %s', async (file, secret, shared) => {
  mkdirSync('my keys');
  const { out } = await run(['wallet', 'new', '--', file]);
  expect(out).toContain(` pay ${secret} bob 1\n`);
  expect(out).toContain(` balance ${shared}\n`);
});

it.each(['ada', 'ada.pub'])('leaves a file or a dangling link %s alone', async (taken) => {
  writeFileSync(taken, 'mine');
  expect((await run(['wallet', 'new', 'ada'])).err).toContain('already exists');
  expect([readdirSync('.'), readFileSync(taken, 'utf8')]).toEqual([[taken], 'mine']);
  rmSync(taken);
  symlinkSync('missing', taken);
  expect((await run(['wallet', 'new', 'ada'])).code).toBe(EXIT.usage);
  expect(readdirSync('.')).toEqual([taken]);
});

it.each(['ada.pub', '-', '', 'keys/', 'missing/ada'])('writes nothing for "%s"', async (file) => {
  expect((await run(['wallet', 'new', file])).code).toBe(EXIT.usage);
  expect(readdirSync('.')).toEqual([]);
});

it('removes only its own secret if another program takes the second name', async () => {
  vi.mocked(writeNewFile).mockImplementationOnce((...args) => {
    writeFileSync('ada.pub', 'theirs');
    return writeNewFile(...args);
  });
  expect((await run(['wallet', 'new', 'ada'])).code).toBe(EXIT.failed);
  expect([readdirSync('.'), readFileSync('ada.pub', 'utf8')]).toEqual([['ada.pub'], 'theirs']);
});

it('takes any file with a key as a wallet, and doubts its name without the endings', async () => {
  const cli = await startCli({ MINICHAIN_NODE_NODE_ID: 'pi.local' });
  const { key } = JSON.parse((await cli('wallet new ada.key --json')).out) as { key: string };
  renameSync('ada.key.pub', 'ada.pub.txt');
  for (const file of ['ada.key', 'ada.pub.txt']) expect((await cli(`mine 2 --to ${file}`)).code).toBe(EXIT.ok);
  expect(JSON.parse((await cli(`balance ${key} --json`)).out)).toMatchObject({ wallets: [{ totalCents: 20_000 }] });
  expect((await cli('mine --to ada')).err).toContain('not your key file: write ada.pub.txt');
  expect((await cli('pay ada bob 1')).err).toContain('not your key file: write ./ada.key');

  writeFileSync('bob.txt', key);
  expect((await cli('mine --to bob')).code).toBe(EXIT.ok);
  expect((await cli('mine --to bob.txt')).err).toContain('contains no key');
  mkdirSync('pi.local');
  expect((await cli('balance pi.local')).code).toBe(EXIT.ok);
  rmSync('pi.local', { recursive: true });
  writeFileSync('pi.local', 'a log');
  expect((await cli('balance pi.local')).code).toBe(EXIT.ok);
});

it('doubts a pair whose files have different keys', async () => {
  const cli = await startCli();
  for (const line of ['wallet new ada', 'wallet new backup', 'mine 4 --to ./backup']) await cli(line);
  copyFileSync('backup', 'ada');
  const err = expect.stringMatching(/ada.pub and (.\/)?ada have different keys/);
  for (const line of ['mine --to ada.pub', 'mine --to ./ada', 'pay ./ada bob 1']) {
    expect(await cli(line), line).toEqual({ code: EXIT.failed, out: '', err });
  }
  expect(await cli('balance ada.pub')).toMatchObject({ code: EXIT.ok, err });
});

it.skipIf(process.platform === 'win32')('leaves no key in a folder that cannot keep it private', async () => {
  vi.mocked(writeNewFile).mockImplementationOnce(async (path, ...rest) => {
    await writeNewFile(path, ...rest);
    chmodSync(path, 0o777);
  });
  expect(await run(['wallet', 'new', 'ada'])).toEqual({
    code: EXIT.failed,
    out: '',
    err: expect.stringContaining('WSL'),
  });
  expect(readdirSync('.')).toEqual([]);
});

const git = needOf('git');
it.skipIf(git.isMissing)(`warns only if git would take the secret key${git.note}`, async () => {
  const warns = async (file: string): Promise<boolean> =>
    (await run(['wallet', 'new', file], { env: { PATH: process.env['PATH']! } })).err.includes('git add');
  expect(await warns('outside')).toBe(false);
  execFileSync('git', ['init', '--quiet', 'clone']);
  writeFileSync('clone/.gitignore', '/ada\n');
  expect([await warns('clone/ada'), await warns('clone/grace')]).toEqual([false, true]);
});
