import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stopSelf } from '../../common/process/exit.js';
import { isAlive } from '../../common/process/is-alive.js';
import { shellWord } from '../../common/text/shell-quote.js';
import type { Terminal } from './output/terminal.js';

const CHECK_EVERY_MS = 500;
/** Number of ancestor processes to search. npm starts a shell, which may start a script. */
const MAX_GENERATIONS = 4;
/** Matches npm's process title ("npm exec minichain") or the path of its script. */
const NPM = /^(npm|npx)\b|\bnp[mx](-cli\.js)?(\s|$)/;

const PACKAGE_ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const LAUNCHER = fileURLToPath(new URL('../../../scripts/minichain.mjs', import.meta.url));

/**
 * Returns the command that starts this program, for use in suggested commands. Where the program is not on the user's
 * path, that is a file's path and never npx, which in any other folder would fetch an unrelated package.
 */
export function commandName({ npm_execpath: npm, CLONE_ROOT: root }: Terminal['env']): string {
  if (npm === undefined && root === undefined) return 'minichain';
  if (process.platform === 'win32') return `node ${shellWord(LAUNCHER)}`;
  const script = join(root ?? PACKAGE_ROOT, 'minichain');
  const file = existsSync(script) ? script : LAUNCHER;
  const fromHere = relative('.', file);
  return shellWord(fromHere.startsWith('..') ? file : `./${fromHere}`);
}

/**
 * Stops this process cleanly when the npm or npx process that started it exits, because neither forwards SIGKILL or a
 * terminal hang-up. Does nothing if the process was started in another way, such as by systemd, nohup or setsid.
 */
export function endWithNpm({ env, stderr }: Pick<Terminal, 'env' | 'stderr'>): void {
  if (env['npm_execpath'] === undefined && env['npm_lifecycle_event'] === undefined) return;
  const npm = findNpm(process.ppid);
  // If no ancestor is npm, its environment variables were only inherited, for example from a shell that npm started
  // earlier.
  if (npm === undefined) return;
  const timer = setInterval(() => {
    if (isAlive(npm)) return;
    clearInterval(timer);
    stderr.write('minichain: the npm process that started this command has exited: stopping\n');
    stopSelf();
  }, CHECK_EVERY_MS);
  timer.unref();
}

function findNpm(parent: number): number | undefined {
  for (let pid = parent, generation = 0; pid > 1 && generation < MAX_GENERATIONS; generation++) {
    const found = readProcess(pid);
    if (found === undefined) return undefined;
    if (NPM.test(found.command)) return pid;
    pid = found.parent;
  }
  return undefined;
}

function readProcess(pid: number): { readonly parent: number; readonly command: string } | undefined {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
    return { parent: Number(/^PPid:\s*(\d+)$/m.exec(status)?.[1] ?? 0), command };
  } catch {
    // Systems other than Linux have no /proc.
    const { stdout } = spawnSync('ps', ['-o', 'ppid=', '-o', 'args=', '-p', String(pid)], { encoding: 'utf8' });
    const parts = /^\s*(\d+)\s+(.*)$/m.exec(stdout ?? '');
    return parts === null ? undefined : { parent: Number(parts[1]), command: parts[2]! };
  }
}
