// Vitest's setup file for all suites. It keeps a test file from affecting the worker's next one.
import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { afterAll } from 'vitest';

// Hide the tools again that the previous file has declared with needOf(). A skipped file runs no afterAll.
process.env['TEST_ORIGINAL_PATH'] ??= process.env['PATH'];
process.env['PATH'] = process.env['TEST_ORIGINAL_PATH'];

const running = new Set<ChildProcess>();

function noteChild(message: unknown): void {
  const child = (message as { process: ChildProcess }).process;
  running.add(child);
  child.once('exit', () => running.delete(child));
}

/** The nodes of a killed cluster stop by themselves. */
function kill(child: ChildProcess): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, 'SIGKILL');
  } catch {
    // The child leads no process group.
    child.kill('SIGKILL');
  }
}

subscribe('child_process', noteChild);

afterAll(() => {
  unsubscribe('child_process', noteChild);
  // A test that fails or times out may not reach the line that stops its processes.
  for (const child of running) kill(child);
});
