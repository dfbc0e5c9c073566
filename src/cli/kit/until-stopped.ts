const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

let hasStopped = false;

/** Whether a signal or a key has ended `untilStopped` in this process. */
export function wasStopped(): boolean {
  return hasStopped;
}

/**
 * Runs a task until Ctrl-C, SIGTERM, a closed terminal or a call to `stop`. Being stopped is the normal way for the
 * task to end, so it is not an error.
 */
export async function untilStopped(run: (signal: AbortSignal, stop: () => void) => Promise<void>): Promise<void> {
  const stopped = new AbortController();
  const stop = (): void => {
    hasStopped = true;
    stopped.abort();
  };
  // Ignore SIGHUP without a terminal, as nohup expects (see hang-up.ts).
  const hangUp = (): void => {
    if (process.stdout.isTTY || process.stderr.isTTY) stop();
  };
  for (const signal of SIGNALS) process.on(signal, stop);
  process.on('SIGHUP', hangUp);
  try {
    await run(stopped.signal, stop);
  } finally {
    stopped.abort();
    for (const signal of SIGNALS) process.removeListener(signal, stop);
    process.removeListener('SIGHUP', hangUp);
  }
}
