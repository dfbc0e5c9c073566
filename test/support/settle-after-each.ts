import { beforeEach } from 'vitest';
import type { ClusterProcess } from './cluster-process.js';

/** Leaves a cluster that several tests share at rest after each of them. See ClusterProcess.settle. */
export function settleAfterEach(clusterOf: () => ClusterProcess): void {
  // Unlike `afterEach`, this runs after the test's own `onTestFinished`, which closes its pages.
  beforeEach(({ onTestFinished }) => onTestFinished(() => clusterOf().settle()));
}
