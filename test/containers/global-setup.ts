import type { TestProject } from 'vitest/node';
import {
  buildImage,
  engineProblem,
  newRunName,
  removeAllOf,
  removeOnSignal,
  configureReaper,
} from '../support/docker-engine.js';

declare module 'vitest' {
  interface ProvidedContext {
    /** The image under test. Undefined if no Docker engine is available, in which case all tests are skipped. */
    image: string | undefined;
    /** Prefix for the names of all Docker resources that this run creates. */
    run: string;
  }
}

/**
 * Builds the image once for all tests, if a Docker engine is available. The teardown removes everything that the run
 * created except the image.
 */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const run = newRunName();
  project.provide('run', run);
  const problem = await engineProblem();
  if (problem !== undefined) {
    if (process.env['CI']) throw new Error(`${problem}; these tests cannot be skipped in CI`);
    console.log(`end-to-end tests skipped: ${problem}`);
    project.provide('image', undefined);
    return async () => {};
  }
  await configureReaper();
  removeOnSignal(run);
  project.provide('image', process.env['MINICHAIN_IMAGE'] ?? build());
  return async () => {
    const left = await removeAllOf(run);
    if (left.length > 0) throw new Error(`removed resources that the tests left behind: ${left.join(', ')}`);
  };
}

function build(): string {
  const tag = 'minichain:e2e';
  const begin = performance.now();
  buildImage(tag);
  console.log(`built ${tag} in ${((performance.now() - begin) / 1000).toFixed(1)} s`);
  return tag;
}
