// Small real file systems that a test can fill. They are tmpfs mounts in a private mount namespace.
import { spawn, spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onOutput } from '../support/on-output.js';
import { need } from '../support/programs.js';
import { waitFor } from '../support/wait.js';

/** Root can create a mount namespace directly. Other users need a user namespace, which some systems forbid. */
const NAMESPACE = [
  { unshare: ['--mount'], nsenter: ['--mount'] },
  { unshare: ['--mount', '--map-root-user'], nsenter: ['--mount', '--user', '--preserve-credentials'] },
].find(({ unshare }) => spawnSync('unshare', [...unshare, 'mount', '-t', 'tmpfs', 'tmpfs', tmpdir()]).status === 0);

export const smallDisks = need(NAMESPACE !== undefined, 'a full disk needs root or user namespaces');

/** The shell keeps the namespace alive until its standard input closes, so it cannot outlive the test process. */
const MOUNT_SCRIPT = `
  for directory in "$@"; do mount -t tmpfs -o size=64m,mode=700 tmpfs "$directory" || exit; done
  echo mounted
  read -r line`;
const FILLER = 'filler';
const FILLER_CHUNK = Buffer.alloc(1024 * 1024);

export interface Disks {
  /** A command prefix that runs a program with these disks mounted. */
  readonly prefix: readonly string[];
  /** Uses up all free space of the disk mounted at `directory`. Call it again to take space that was freed since. */
  fill(directory: string): void;
  free(directory: string): void;
  close(): void;
}

/** Mounts a disk at each directory. If mounting is not possible, the directories stay ordinary and cannot be filled. */
export async function createDisks(directories: readonly string[]): Promise<Disks> {
  for (const directory of directories) mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (NAMESPACE === undefined) return { prefix: [], fill: unsupported, free: unsupported, close: () => {} };

  const keeper = spawn('unshare', [...NAMESPACE.unshare, 'sh', '-c', MOUNT_SCRIPT, 'sh', ...directories]);
  let output = '';
  onOutput(keeper, (chunk) => (output += chunk));
  await waitFor('the disks are mounted', () => output !== '');
  if (!output.startsWith('mounted')) throw new Error(`cannot mount the disks: ${output}`);

  const fillerIn = (directory: string): string => join(`/proc/${keeper.pid}/root`, directory, FILLER);
  return {
    prefix: ['nsenter', `--target=${keeper.pid}`, ...NAMESPACE.nsenter],
    fill: (directory) => growUntilFull(fillerIn(directory)),
    free: (directory) => rmSync(fillerIn(directory), { force: true }),
    close: () => void keeper.kill('SIGKILL'),
  };
}

function growUntilFull(path: string): void {
  try {
    for (;;) appendFileSync(path, FILLER_CHUNK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
}

function unsupported(): never {
  throw new Error(`this machine has no small disks${smallDisks.note}`);
}
