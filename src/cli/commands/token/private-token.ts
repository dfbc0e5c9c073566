import { randomBytes } from 'node:crypto';
import { dirname, isAbsolute, relative, resolve } from 'node:path';
import { replacePrivateFile } from '../../../common/files/sync-file.js';
import { publicKeyOf } from '../../../consensus/ed25519.js';
import { fingerprintOf, privateKeyFile, publicKeyLine } from '../../../consensus/ssh-signature.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { missingFolderWarnings } from '../../../node/base/log/private-dir.js';
import { readTokenKey } from '../../../node/base/log/token-key.js';
import { keepOwner } from '../../../node/base/storage/keep-owner.js';
import { isPresent } from '../../kit/files/files.js';
import { unwritable } from '../../kit/files/out-file.js';
import { loadTokenFile } from './edit-file.js';

const SEED_BYTES = 32;

/**
 * Returns the path of a token's key beside the token file. An existing key is kept, so that a replaced token has the
 * same author. The caller must hold the token file's lock.
 * @throws CliError
 */
export function provideSigningKey(name: string, tokenFile: string, dataDir: string): string {
  const path = resolve(dirname(tokenFile), `${name}_signing_key`);
  if (isPresent(path)) return path;
  const seed = randomBytes(SEED_BYTES);
  const publicKey = publicKeyOf(seed);
  try {
    replacePrivateFile(`${path}.pub`, `${publicKeyLine(publicKey)}\n`);
    replacePrivateFile(path, privateKeyFile({ publicKey, seed }));
  } catch (error) {
    throw unwritable(path, error);
  }
  // Only its owner may read a key. If root owns the token file, the data directory shows who runs the node.
  for (const owned of isAbsolute(dataDir) ? [tokenFile, dataDir] : [tokenFile]) {
    keepOwner(owned, [relative(owned, path), relative(owned, `${path}.pub`)])();
  }
  return path;
}

export function privateTokenNotes(name: string, tokenFile: string, config: Pick<NodeConfig, 'http' | 'node'>): string {
  const keyPath = loadTokenFile(tokenFile).find(({ token }) => token?.name === name)?.token?.keyPath;
  const key = keyPath && readTokenKey(keyPath);
  const signing =
    typeof key === 'object' ? `Signing key: ${keyPath}\nAuthor:      ${fingerprintOf(key.publicKey)}\n` : '';
  const warnings = missingFolderWarnings(config).map((warning) => `Warning: ${warning}.\n`);
  return signing + warnings.join('');
}
