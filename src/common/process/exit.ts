import { accessSync, constants } from 'node:fs';

/**
 * Ends this process with `code` immediately, regardless of what is still running.
 *
 * `process.exit()` waits for libuv's threads. A thread may hang, with no way to cancel it, on a write to a pipe that
 * nobody reads or on a DNS lookup that gets no response. A signal would end the process, but with code 143, which a
 * service manager does not treat as a clean exit. The process therefore replaces itself with one that only exits.
 */
export function exitImmediately(code: number): never {
  // On Windows, process.execve exists but throws.
  if (process.platform !== 'win32' && process.execve !== undefined && isExecutable(process.execPath)) {
    const { NODE_OPTIONS: _, ...env } = process.env;
    process.execve(process.execPath, [process.execPath, '--eval', `process.exitCode=${code}`], env);
  }
  process.exit(code);
}

/**
 * Shuts this process down as SIGTERM would. On Windows it calls the signal's handlers directly, because a real signal
 * would kill the process without running them.
 */
export function stopSelf(): void {
  if (process.platform !== 'win32' || !process.emit('SIGTERM', 'SIGTERM')) process.kill(process.pid, 'SIGTERM');
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
