// Passes response times from the attack tests to the `attacks` benchmark, as one line of JSON per phase.
import { appendFileSync, readFileSync } from 'node:fs';

export const LATENCY_FILE_VARIABLE = 'TEST_LATENCY_FILE';
export const BASELINE_PHASE = 'no attack (baseline)';

interface Latency {
  readonly phase: string;
  readonly p99Ms: number;
}

/** Does nothing unless the benchmark started the tests. */
export function recordLatency(latency: Latency): void {
  const path = process.env[LATENCY_FILE_VARIABLE];
  if (path !== undefined) appendFileSync(path, `${JSON.stringify(latency)}\n`);
}

export function readLatencies(path: string): Latency[] {
  const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line) as Latency);
}
