// Commands that pay from one wallet take turns, so that they choose different outputs. A command sees an earlier
// payment only if it asks the same node, or if the payment has already been relayed to the node that it asks.
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { pause } from '../../client/http/retry.js';
import { privateFolder } from '../../common/files/private-folder.js';
import type { FileLock } from '../../node/base/storage/file-lock.js';
import type { Deadline } from '../kit/ask/deadline.js';
import { CliError, EXIT } from '../kit/exit.js';
import { duration, wrapped } from '../kit/output/format.js';
import { widthOf, type Terminal } from '../kit/output/terminal.js';

const MAX_POLL_MS = 40;
const QUIET_MS = 2_000;

interface Wallet {
  readonly genesis: string;
  readonly key: string;
  /** Safe to print. */
  readonly name: string;
}

/**
 * Runs `work` while no other command of this user has the wallet's turn. Nothing is paid twice without turns, so the
 * work also runs if no lock can be made.
 * @throws CliError if the deadline comes before the turn.
 */
export async function inWalletsTurn<T>(
  wallet: Wallet,
  { deadline, terminal: { stderr } }: { readonly deadline: Deadline; readonly terminal: Pick<Terminal, 'stderr'> },
  work: () => Promise<T>,
): Promise<T> {
  const cause = `another \`pay\` command on this machine is using ${wallet.name}`;
  let noteAtMs = performance.now() + QUIET_MS;
  let lock = await lockOf(wallet);
  while (lock === 'held') {
    if (deadline.leftMs === 0) {
      const advice =
        'That command may be suspended, or wait for a passphrase or for its node, which\n' +
        'can belong to another network. Let it finish or end it, and try again.';
      throw new CliError(`after ${duration(deadline.totalMs)}, ${cause}\n${advice}`, EXIT.failed);
    }
    if (performance.now() >= noteAtMs) {
      stderr.write(wrapped(`minichain: ${cause}; waiting until it has posted its payment`, widthOf(stderr)));
      noteAtMs = Infinity;
    }
    // Two commands that try at the same moment can both fail, so they must not stay in step.
    await pause(Math.random() * MAX_POLL_MS, undefined);
    lock = await lockOf(wallet);
  }
  try {
    return await work();
  } finally {
    if (lock !== 'unavailable') lock.close();
  }
}

/** Leaves one empty file for each wallet. Deleting it would let two commands lock different files of the same name. */
async function lockOf({ genesis, key }: Wallet): Promise<FileLock | 'held' | 'unavailable'> {
  try {
    // In a shared folder, another user could hold the locks, or replace them with links.
    const folder = privateFolder('minichain-wallets');
    if (folder === undefined) return 'unavailable';
    // Imported late, so that other commands do not load SQLite.
    const { tryLock } = await import('../../node/base/storage/file-lock.js');
    const name = createHash('sha256').update(`${genesis} ${key}`).digest('hex');
    return tryLock(join(folder, `${name}.lock`)) ?? 'held';
  } catch {
    return 'unavailable';
  }
}
