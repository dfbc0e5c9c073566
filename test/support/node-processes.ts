import { afterAll, afterEach } from 'vitest';
import type { Settings } from './node-process.js';
import { NodeProcesses } from './process-network.js';

export type { NodeProcesses };

/**
 * Provides node processes for each test in a describe block. After each test, running nodes are killed and their data
 * is removed.
 */
export function useNodeProcesses(common?: Settings): NodeProcesses {
  const processes = new NodeProcesses(common);
  afterEach(() => processes.stop());
  return processes;
}

/**
 * Like useNodeProcesses, but shared by all tests in a describe block. Starting a node takes a second of CPU time, so
 * tests that leave a node intact should share one.
 */
export function useSharedProcesses(common?: Settings): NodeProcesses {
  const processes = new NodeProcesses(common);
  afterAll(() => processes.stop());
  return processes;
}
