// Fails a test file if Node.js warns of too many listeners, in the worker or in a child whose output a test reads.
import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { afterAll } from 'vitest';

const WARNING = 'MaxListenersExceededWarning';
const warnings = new Set<string>();

function noteWarning({ name, message, stack }: Error): void {
  if (name === WARNING) warnings.add(stack ?? message);
}

function watchChild(message: unknown): void {
  const child = (message as { process: ChildProcess }).process;
  child.once('spawn', () => {
    for (const stream of [child.stdout, child.stderr]) {
      // Unlike on(), this does not start the flow, which would take output away from a test that reads it later.
      stream?.prependListener('data', (chunk: string | Buffer) => {
        if (chunk.includes(WARNING)) warnings.add(String(chunk));
      });
    }
  });
}

process.on('warning', noteWarning);
subscribe('child_process', watchChild);

afterAll(() => {
  process.off('warning', noteWarning);
  unsubscribe('child_process', watchChild);
  if (warnings.size > 0) throw new Error([...warnings].join('\n'));
});
