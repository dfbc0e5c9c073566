import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BASELINE_PHASE, LATENCY_FILE_VARIABLE, readLatencies } from '../support/attack-latencies.js';
import { removableDirectory } from '../support/removable-directory.js';
import { unlessInterrupted } from './interruption.js';
import type { Report, Row } from './report.js';

const LIMIT_MS = 100;

/** Measures health and status requests during each attack, compared with a node that is not under attack. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  try {
    const latencyFile = join(directory.path, 'latencies.ndjson');
    await unlessInterrupted((signal) => runProbedTests(latencyFile, signal));
    const latencies = readLatencies(latencyFile).toSorted((one, other) => one.p99Ms - other.p99Ms);
    const baseline = latencies.find(({ phase }) => phase === BASELINE_PHASE);
    if (baseline === undefined) throw new Error('the attack tests recorded no baseline');
    const rows = latencies.map(({ phase, p99Ms }): Row => {
      const row = { label: phase, value: p99Ms, unit: 'ms' };
      return phase === BASELINE_PHASE ? row : { ...row, ratio: p99Ms / baseline.p99Ms, limit: LIMIT_MS };
    });
    return { name: 'Health and status requests under attack, p99', rows };
  } finally {
    directory.remove();
  }
}

async function runProbedTests(latencyFile: string, signal: AbortSignal): Promise<void> {
  // The other attack tests take minutes and record no response times.
  const files = globSync('test/attack/*.spec.ts').filter((path) => readFileSync(path, 'utf8').includes('probeWhile('));
  const tests = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', ...files], {
    // TMPDIR puts the nodes' data where the benchmark removes it, even after an interruption.
    env: { ...process.env, TEST_FORM: 'long', TMPDIR: dirname(latencyFile), [LATENCY_FILE_VARIABLE]: latencyFile },
    // Standard output is reserved for the report.
    stdio: ['ignore', process.stderr, process.stderr],
    detached: true,
  });
  // Kill the whole process group, because an interrupted Vitest leaves its nodes running.
  const killTests = (): boolean => process.kill(-tests.pid!, 'SIGKILL');
  signal.addEventListener('abort', killTests);
  tests.once('exit', () => signal.removeEventListener('abort', killTests));
  const [code] = await once(tests, 'close');
  if (code !== 0) throw new Error('the attack tests failed; their output is above');
}
