import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { practiceWallet } from '../../../consensus/coins/wallet.js';
import { publicKeyLine } from '../../../consensus/ssh-signature.js';
import { findWallet } from './wallet-argument.js';

const NETWORK = { nodeIds: ['pi.local'] };
const { key } = practiceWallet('pi.local');

it("findWallet reads a node's id, a key, a key line and a .pub file as the same wallet", async () => {
  const path = join(temporaryDirectory(), 'pi.pub');
  writeFileSync(path, `${publicKeyLine(key)} a comment\r\n`);
  for (const text of ['Pi.Local', key.toString('hex'), publicKeyLine(key), path]) {
    expect(await findWallet(text, NETWORK)).toMatchObject({ key: key.toString('hex') });
  }
});

it.each(['two words', 'missing.pub', 'package.json', 'b11d78aa…', '', `${'x'.repeat(5_000)}.pub`, 'x '.repeat(5_000)])(
  'findWallet finds no wallet in other text (%#)',
  async (text) => {
    expect(await findWallet(text, NETWORK)).toBeUndefined();
  },
);

it('findWallet marks a name that looks like a shortened key', async () => {
  expect(await findWallet('b11d78aa', NETWORK)).toMatchObject({ isPractice: true, looksLikeShortKey: true });
});
