import { ed25519 } from '@noble/curves/ed25519.js';
import { describe, expect, it } from 'vitest';
import { practiceWallet } from '../../consensus/coins/wallet.js';
import { sha256 } from '../../consensus/hash.js';
import { fingerprintOf, privateKeyFile, publicKeyLine } from '../../consensus/ssh-signature.js';
import { isUsableKey } from './is-usable-key.js';
import { describePayment, parseWallet, walletKeyOf, walletNamer } from './wallets.js';

const keyOf = (name: string): string => practiceWallet(name).key.toString('hex');
const BOB = keyOf('bob');
const BOB_LINE = publicKeyLine(practiceWallet('bob').key);

describe('walletKeyOf', () => {
  it.each(['bob', 'BoB', BOB, BOB.toUpperCase(), BOB_LINE, `${BOB_LINE} bob@laptop\n`])('resolves %j', (text) => {
    expect(walletKeyOf(text)).toBe(BOB);
  });

  it.each(['node-1', 'a_b', '7', 'cafe', '3f2a9c1b77d0'])('takes %j as a name', (name) => {
    expect(walletKeyOf(name)).toBe(keyOf(name));
  });

  it("takes a text with a dot only if it is a node's id", () => {
    expect(walletKeyOf('Pi.Local', ['pi.local'])).toBe(keyOf('pi.local'));
    expect(() => walletKeyOf('pi.local', ['node-1'])).toThrow('not a wallet');
  });

  it('does not let a node that is named after a key replace that key', () => {
    expect(walletKeyOf(BOB, [BOB])).toBe(BOB);
  });

  it.each([
    ['', 'not a wallet'],
    ['zoë', 'not a wallet'],
    ['bob ', 'not a wallet'],
    ['bob\n', 'not a wallet'],
    ['bob.pub', 'not a wallet'],
    ['5.50', 'not a wallet'],
    ['x'.repeat(65), 'not a wallet'],
    [fingerprintOf(practiceWallet('bob').key), 'fingerprint'],
    [BOB.slice(0, 63), 'damaged key'],
    [BOB.slice(0, 16), 'damaged key'],
    [`${BOB}0`, 'damaged key'],
    [`0x${BOB}`, 'damaged key'],
    [`${BOB.slice(0, 63)}x`, 'damaged key'],
    [`${BOB.slice(0, 8)}…`, 'shortened'],
    ['0'.repeat(64), 'not a valid Ed25519 key'],
    ['f'.repeat(64), 'not a valid Ed25519 key'],
    [`02${'0'.repeat(62)}`, 'not a valid Ed25519 key'],
    [BOB_LINE.slice(0, -4), 'complete Ed25519 key'],
    [`${BOB_LINE}\n${publicKeyLine(practiceWallet('eve').key)}`, 'single'],
    ['ssh-rsa AAAAB3NzaC1yc2E', 'Ed25519'],
  ])('refuses %j', (text, reason) => {
    const error = { code: 'bad-wallet', detail: expect.stringContaining(reason) };
    expect(() => walletKeyOf(text)).toThrow(expect.objectContaining(error));
  });

  it('refuses a private key without quoting it', () => {
    const file = privateKeyFile({ publicKey: practiceWallet('bob').key, seed: new Uint8Array(32) });
    expect(() => walletKeyOf(file)).toThrow(/^this is a private key[^=+/]{0,80}$/);
  });
});

describe('parseWallet', () => {
  it('tells a name, a key and other text apart without throwing', () => {
    expect(parseWallet('Bob')).toEqual({ kind: 'practice', key: BOB, looksLikeShortKey: false });
    expect(parseWallet(BOB_LINE)).toEqual({ kind: 'key', key: BOB });
    expect(parseWallet('hello, world')).toEqual({ kind: 'none', reason: expect.stringContaining('not a wallet') });
  });

  it.each(['b11d78aa', 'B11D78AA', 'b11d78', '0xb11d78aa', 'abcdefab', '12345678', 'b11d78aa0123456'])(
    'takes %s as a name that looks like a shortened key',
    (name) => {
      expect(parseWallet(name)).toEqual({ kind: 'practice', key: keyOf(name), looksLikeShortKey: true });
    },
  );

  it.each(['facade', 'abe1', '7', 'b11d78ax', '3f2a9c1b77d0'])('does not suspect the name or node id %s', (name) => {
    expect(parseWallet(name, ['3f2a9c1b77d0'])).toMatchObject({ kind: 'practice', looksLikeShortKey: false });
  });
});

it('isUsableKey agrees with a curve library about which bytes are a point', () => {
  const keys = Array.from({ length: 200 }, (_, at) => sha256(Buffer.of(at)));
  const verdicts = keys.map((key) => isUsableKey(key));
  expect(verdicts).toEqual(keys.map((key) => ed25519.utils.isValidPublicKey(key, false)));
  expect(new Set(verdicts).size).toBe(2);
});

it('walletNamer knows the cast and the given names, and shortens other keys', () => {
  const nameOf = walletNamer(['node-1', 'BOB']);
  const stranger = keyOf('stranger');
  expect([BOB, keyOf('node-1'), stranger].map(nameOf)).toEqual(['bob', 'node-1', `${stranger.slice(0, 8)}…`]);
});

it.each([
  [{ bob: 500, alice: 4_499 }, 'alice → bob 5'],
  [{ bob: 500, shop: 10 }, 'alice → bob 5, shop 0.10'],
  [{ alice: 500 }, 'alice → alice 5'],
])('describePayment leaves out the change of %j', (paid, text) => {
  const outputs = Object.entries(paid).map(([name, amountCents]) => ({ owner: keyOf(name), amountCents }));
  expect(describePayment({ payer: keyOf('alice'), outputs }, walletNamer())).toBe(text);
});
