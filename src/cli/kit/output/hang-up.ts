import { stopSelf } from '../../../common/process/exit.js';

/**
 * Stops the process cleanly on SIGHUP if its output is a terminal. Otherwise ignores the signal, so that nohup works.
 * nohup normally does that itself, but Node.js resets the signal's handling at start-up. Redirected output is then the
 * only sign that nohup was used.
 */
export function handleHangUp(): void {
  const isAtTerminal = process.stdout.isTTY || process.stderr.isTTY;
  process.on('SIGHUP', () => {
    if (isAtTerminal) stopSelf();
  });
}
