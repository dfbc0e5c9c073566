import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import { need } from './programs.js';

/** Creating a mount namespace requires root, and some containers forbid it even then. */
export const mounts = need(
  spawnSync('unshare', ['-m', 'sh', '-c', 'mount -t tmpfs -o size=64k tmpfs /mnt']).status === 0,
  'a full disk needs root and `unshare -m`',
);

/**
 * Mounts a small file system in its own namespace. Processes started with `prefix` see it at `mountPoint`, and the test
 * reaches it through `path`.
 */
export async function smallDisk(mountPoint: string, size: string): Promise<{ path: string; prefix: string[] }> {
  mkdirSync(mountPoint, { recursive: true });
  const script = `mount -t tmpfs -o size=${size} tmpfs ${mountPoint} && echo mounted && exec sleep 300`;
  const keeper: ChildProcess = spawn('unshare', ['-m', 'sh', '-c', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void keeper.kill('SIGKILL'));
  await once(keeper.stdout!, 'data');
  return { path: `/proc/${keeper.pid}/root${mountPoint}`, prefix: ['nsenter', `--mount=/proc/${keeper.pid}/ns/mnt`] };
}
