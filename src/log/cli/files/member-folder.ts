import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectory } from '../../../common/files/make-directory.js';
import { syncFile } from '../../../common/files/sync-file.js';
import { publicKeyOf } from '../../../consensus/ed25519.js';
import { readOwnKey } from '../../../consensus/private-key.js';
import { privateKeyFile, publicKeyLine } from '../../../consensus/ssh-signature.js';
import { EMPTY_VOTES, MEMBER_KEY, MEMBER_VOTES } from '../../../node/base/log/member-files.js';
import { keepOwner } from '../../../node/base/storage/keep-owner.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { printable } from '../../../cli/kit/output/format.js';
import { unusedOldPath } from '../../../cli/kit/files/files.js';
import { unwritable } from '../../../cli/kit/files/out-file.js';

/**
 * Returns a member's line for members.txt. If the folder has no key, creates a key and an empty vote record. A folder
 * that has a key is never changed, even if its vote record is missing. The member may already have voted, and an empty
 * record would hide that.
 * @throws CliError
 */
export function memberLine(name: string, folder: string): string {
  const path = join(folder, MEMBER_KEY);
  try {
    if (!existsSync(path)) makeKey(folder);
    const key = readOwnKey(readFileSync(path, 'latin1'));
    if (typeof key !== 'string') return `${name} ${publicKeyLine(key.publicKey)}\n`;
    throw new CliError(`the key ${printable(path)} cannot be used: ${key}`, EXIT.failed);
  } catch (error) {
    throw error instanceof CliError ? error : unwritable(folder, error);
  }
}

function makeKey(folder: string): void {
  keepOldRecord(join(folder, MEMBER_VOTES));
  const handOver = keepOwner(folder, [MEMBER_KEY, MEMBER_VOTES]);
  const seed = randomBytes(32);
  makeDirectory(folder, 0o700);
  const files = { [MEMBER_VOTES]: EMPTY_VOTES, [MEMBER_KEY]: privateKeyFile({ publicKey: publicKeyOf(seed), seed }) };
  for (const [file, text] of Object.entries(files)) {
    writeFileSync(join(folder, file), text, { mode: 0o600, flag: file === MEMBER_KEY ? 'wx' : 'w' });
    syncFile(join(folder, file));
  }
  handOver();
}

/** Renames the vote record that a missing key left behind. If that key is found again, it needs its record. */
function keepOldRecord(path: string): void {
  if (!existsSync(path) || [EMPTY_VOTES, ''].includes(readFileSync(path, 'utf8'))) return;
  renameSync(path, unusedOldPath(path));
}
