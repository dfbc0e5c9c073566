import { readFileSync } from 'node:fs';
import { ignoringErrors } from '../ignoring-errors.js';

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
  return !isZombie(pid);
}

/** Reports whether the process has exited but has not been reaped by its parent yet. */
function isZombie(pid: number): boolean {
  return /^State:\s*Z/m.test(ignoringErrors(() => readFileSync(`/proc/${pid}/status`, 'utf8')) ?? '');
}
