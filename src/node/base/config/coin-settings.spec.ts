import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../../test/support/config-problems.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { DEFAULT_COIN_RULES } from '../../../consensus/coins/money.js';
import { practiceWallet } from '../../../consensus/coins/wallet.js';
import { publicKeyOf } from '../../../consensus/ed25519.js';
import { privateKeyFile, publicKeyLine } from '../../../consensus/ssh-signature.js';
import { paramsOf } from './consensus-params.js';
import { parseConfig, type ConfigInput } from './load-config.js';
import { rewardKeyOf } from './reward-key.js';

const NODE = { MINICHAIN_NODE_NODE_ID: 'node.1' };
const KEY = practiceWallet('own').key;
const LINE = `${publicKeyLine(KEY)} me@laptop`;
const SEED = Buffer.alloc(32, 7);
const PRIVATE_KEY = privateKeyFile({ publicKey: publicKeyOf(SEED), seed: SEED });

const withCoins = (lines: string): ConfigInput => ({
  toml: `[coins]\nenabled = true\n${lines}`,
  source: 'f',
  env: NODE,
});
const withKey = (key: string): ConfigInput => ({
  env: { ...NODE, MINICHAIN_COINS_ENABLED: 'true', MINICHAIN_COINS_REWARD_KEY: key },
});

function pubFile(content: string | Buffer): string {
  const path = join(temporaryDirectory(), 'id.pub');
  writeFileSync(path, content);
  return path;
}

describe('the rules of the coins', () => {
  it('are absent unless coins are enabled', () => {
    expect(paramsOf(parseConfig({ env: NODE })).coins).toBeUndefined();
    expect(paramsOf(parseConfig(withCoins(''))).coins).toEqual(DEFAULT_COIN_RULES);
  });

  it.each([
    ['7', 700],
    ['1.15', 115],
    ['"12.50"', 1_250],
    ['0.01', 1],
  ])('have an exact reward for %s', (reward, rewardCents) => {
    expect(paramsOf(parseConfig(withCoins(`reward = ${reward}`))).coins).toMatchObject({ rewardCents });
  });

  it.each(['0', '-5', '0.001', '"5,50"', '1000000.01', '1e30', 'nan', 'true', '""'])(
    'refuse a reward of %s',
    (reward) => {
      expect(problemsOf(withCoins(`reward = ${reward}`))).toEqual([
        expect.stringContaining(
          'f: coins.reward: must be an amount from 0.01 to 1000000, with at most two decimals, got',
        ),
      ]);
    },
  );

  it('are valid at the highest values of all settings', () => {
    const config = parseConfig(withCoins('reward = 1000000\nhalving_interval = 10000000\nmaturity = 1000'));
    expect(paramsOf(config).coins).toEqual({ rewardCents: 1e8, halvingInterval: 1e7, maturity: 1_000 });
  });

  it('refuse a reward that has halved to nothing at block 1', () => {
    expect(problemsOf(withCoins('reward = 0.01\nhalving_interval = 1'))).toEqual([
      'f: coins.reward: a reward of 0.01 with a halving interval of 1 creates no coins: raise one of the two',
    ]);
    expect(problemsOf(withCoins('reward = 0.02\nhalving_interval = 1'))).toEqual([]);
  });

  it.each(['reward = 50', 'halving_interval = 5', 'maturity = 1', `reward_key = "${LINE}"`])(
    'need coins.enabled beside %s',
    (line) => {
      expect(problemsOf({ toml: `[coins]\n${line}`, env: NODE })).toEqual([
        expect.stringContaining('has no effect without coins: set coins.enabled = true'),
      ]);
      expect(problemsOf({ toml: `[coins]\nenabled = false\n${line}`, env: NODE })).toEqual([]);
    },
  );

  it.each(['list', 'folder'])('exclude members.%s', (key) => {
    expect(problemsOf({ ...withCoins(`[members]\n${key} = "members"`), needsMembers: false })).toEqual([
      `f: coins.enabled: a network with members (f: members.${key}) cannot have coins: remove one of the two`,
    ]);
  });

  it('name both sections that have the key `enabled`', () => {
    expect(problemsOf({ toml: '[blockchain]\nenabled = true', env: NODE })).toEqual([
      'config: blockchain.enabled: belongs under [coins] or [lab]',
    ]);
  });
});

describe("the key for a node's rewards", () => {
  it("is the practice wallet of the node's id by default", () => {
    expect(rewardKeyOf(parseConfig(withCoins('')))).toEqual(practiceWallet('node.1').key);
  });

  it.each<[string, () => string]>([
    ['hex digits', () => KEY.toString('hex').toUpperCase()],
    ['an OpenSSH line', () => LINE],
    ['a .pub file', () => pubFile(`${LINE}\n`)],
    ['a path in quotes', () => `"${pubFile(LINE)}"`],
    ['a file from PowerShell', () => pubFile(Buffer.from(`\ufeff${LINE}\r\n`, 'utf16le'))],
  ])('may be given as %s', (_, given) => {
    expect(rewardKeyOf(parseConfig(withKey(given())))).toEqual(KEY);
  });

  it.each<[string, () => string, string]>([
    ['a name', () => 'alice', 'must be a public key'],
    ['a fingerprint', () => `SHA256:${'a'.repeat(43)}`, 'must be a public key'],
    ['a digit too few', () => KEY.toString('hex').slice(1), 'must be a public key'],
    ['a pasted private key', () => PRIVATE_KEY, 'must be a public key'],
    ['a key that cannot sign', () => '0'.repeat(64), 'nobody could spend the rewards'],
    ['a truncated line', () => publicKeyLine(KEY).slice(0, -4), 'has a corrupt key'],
    ['a missing file', () => join(temporaryDirectory(), 'none.pub'), 'does not exist'],
    ['an RSA key', () => pubFile('ssh-rsa AAAAB3NzaC1yc2E'), 'is not an Ed25519 public key'],
    ['two keys', () => pubFile(`${LINE}\n${publicKeyLine(practiceWallet('eve').key)}`), '2 different keys'],
    ['a file with a private key', () => pubFile(PRIVATE_KEY), 'private key'],
  ])('is refused if it is %s, and no secret is shown', (_, given, reason) => {
    const problems = problemsOf(withKey(given()));
    expect(problems).toEqual([expect.stringMatching(new RegExp(`^MINICHAIN_COINS_REWARD_KEY: .*${reason}`))]);
    expect(problems.join()).not.toContain('BEGIN');
  });

  it('need not be readable for a command that does not run the node', () => {
    expect(problemsOf({ ...withKey('none.pub'), needsTls: false })).toEqual([]);
  });
});

it.each(['', 'enabled = false'])('--coins turns on the [coins] settings of a file with "%s"', (line) => {
  const config = parseConfig({ toml: `[coins]\nreward = 100\n${line}`, env: NODE, flags: { coins: true } });
  expect(paramsOf(config).coins).toEqual({ ...DEFAULT_COIN_RULES, rewardCents: 10_000 });
});
