import { stopSelf } from '../../common/exit.js';

/**
 * Stops the process cleanly on SIGHUP if its output is a terminal, and otherwise ignores the signal, as nohup expects.
 * Node.js resets the ignored signal that it inherits from nohup, so nohup is detected by its redirection of the output.
 */
export function handleHangUp(): void {
  const isAtTerminal = process.stdout.isTTY || process.stderr.isTTY;
  process.on('SIGHUP', () => {
    if (isAtTerminal) stopSelf();
  });
}
