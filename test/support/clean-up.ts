// Vitest's setup file for all suites. When a test file ends, it undoes what would affect the worker's next file.
import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { afterAll } from 'vitest';

const path = process.env['PATH'];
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
  // Hide the tools again that the file has declared with needOf().
  process.env['PATH'] = path;
});
