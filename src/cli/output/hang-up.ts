import { stopSelf } from '../../common/exit.js';

/**
 * Stops the process cleanly on SIGHUP if its output is a terminal, and otherwise ignores the signal, as nohup expects.
 * nohup sets SIGHUP to be ignored, but Node.js resets that at start-up, so redirected output is the only sign of nohup.
 */
export function handleHangUp(): void {
  const isAtTerminal = process.stdout.isTTY || process.stderr.isTTY;
  process.on('SIGHUP', () => {
    if (isAtTerminal) stopSelf();
  });
}
