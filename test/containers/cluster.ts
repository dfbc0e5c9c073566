import { describe, inject, onTestFinished } from 'vitest';
import { DockerCluster, type DockerClusterOptions } from '../support/docker-cluster.js';

/**
 * Like `describe`, but skipped if no Docker engine is available. global-setup.ts reports the skip, and fails instead in
 * CI.
 */
export const describeWithEngine = inject('image') === undefined ? describe.skip : describe;

export function imageUnderTest(): string {
  const image = inject('image');
  if (image === undefined) throw new Error('no Docker engine is available');
  return image;
}

/** Creates a cluster that is removed when the current test finishes. */
export async function newCluster(options: Partial<DockerClusterOptions> = {}): Promise<DockerCluster> {
  const cluster = await DockerCluster.create(inject('run'), { image: imageUnderTest(), ...options });
  onTestFinished(() => cluster.end());
  return cluster;
}

/** Settings for a network that mines only on POST /mine. */
export const MANUAL_MINING = { BLOCKCHAIN_AUTO_MINE: 'false', BLOCKCHAIN_DIFFICULTY: '2' };
