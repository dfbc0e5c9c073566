// The entry of a thread that measures rows. An error ends the thread, and reaches the command as the worker's error.
import 'reflect-metadata';
import { once } from 'node:events';
import { parentPort } from 'node:worker_threads';
import type { Action } from '../../assignments/race.js';
import type { RunOptions } from '../runs/run.js';
import { runRow } from '../runs/run-row.js';
import type { FromThread, Task, ToThread } from './thread-messages.js';

const port = parentPort!;
// oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
const post = (message: FromThread): void => port.postMessage(message);

const withStrategy: RunOptions['withStrategy'] = (odds, use) => {
  post({ kind: 'odds', ...odds });
  return use(async (event) => {
    post({ kind: 'event', event });
    const [action] = await once(port, 'message');
    return action as Action;
  });
};

async function measure({ name, values, hasStrategy, ...options }: Task): Promise<void> {
  const all = { ...options, ...(hasStrategy && { withStrategy }) };
  post({ kind: 'row', row: await runRow(name, values, all, (done) => post({ kind: 'progress', done })) });
}

port.on('message', (message: ToThread) => {
  // Terminating the thread from outside could interrupt SQLite's native code.
  if (message === 'stop') process.exit();
  if (typeof message === 'object') void measure(message);
});
