import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';

/** Longer than a node takes to stop on a busy machine, but shorter than Docker's stop timeout of ten seconds. */
const LIMIT_MS = 8_000;

/**
 * Returns a Node.js option that simulates an unanswered DNS lookup. Such a lookup blocks a thread of libuv's pool and
 * cannot be cancelled. The simulation blocks a thread by opening a pipe that has no writer.
 */
function stuckThread(pipe: string): string {
  execFileSync('mkfifo', [pipe]);
  const script = `import { open } from 'node:fs'; import { isMainThread } from 'node:worker_threads';
    if (isMainThread) open(${JSON.stringify(pipe)}, 'r', () => {});`;
  return `--import=data:text/javascript,${encodeURIComponent(script)}`;
}

it.each(['SIGTERM', 'SIGINT'] as const)('a node exits on %s even if a DNS lookup hangs', async (signal) => {
  const directory = removableDirectory();
  onTestFinished(() => directory.remove());
  const nodeOptions = `NODE_OPTIONS=${stuckThread(join(directory.path, 'pipe'))}`;
  const node = await NodeProcess.create('node-1', join(directory.path, 'data'), {}, ['env', nodeOptions]);
  onTestFinished(async () => {
    if (node.exit === null) await node.kill('SIGKILL');
  });
  await node.spawn().ready();
  expect(await node.kill(signal, LIMIT_MS)).toBe(0);
  expect(node.output).toMatch(/Stopped\s*$/);
});
