import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { needOf } from '../../../test/support/programs.js';
import { ssh } from '../../../test/support/ssh.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { hexOf } from '../bytes.js';
import { readSigningKey } from '../entries/signing-key.js';
import { newKeyFiles } from './key-files.js';
import { walletKeyOf } from './wallets.js';

const openssh = needOf('ssh-keygen');

it('writes two files that mean the same wallet, and another wallet each time', () => {
  const { key, secretText, publicText } = newKeyFiles();
  expect(hexOf(readSigningKey(secretText).publicKey)).toBe(key);
  expect(walletKeyOf(publicText)).toBe(key);
  expect(newKeyFiles().key).not.toBe(key);
});

it.skipIf(openssh.isMissing)(`writes a private key from which ssh-keygen derives the .pub file${openssh.note}`, () => {
  const { secretText, publicText } = newKeyFiles();
  const path = join(temporaryDirectory(), 'ada');
  writeFileSync(path, secretText, { mode: 0o600 });
  expect(ssh('ssh-keygen', ['-y', '-f', path]).out.trim()).toBe(publicText.trim());
});
