import { readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync, mkdirSync } from 'node:fs';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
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

it('makes a wallet that earns and pays without ssh-keygen, and is not confused with its bare name', async () => {
  const app = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true' });
  onTestFinished(() => app.close());
  const env = { MINICHAIN_URL: `http://127.0.0.1:${app.port}`, PATH: '' };
  const cli = (line: string): ReturnType<typeof run> => run(line.split(' '), { env });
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
