import { it } from 'vitest';
import { temporaryDirectory } from '../support/temp-dir.js';
import { expectSmallFootprint, expectToWork, installed, pack } from './installation.js';

it('minichain runs nodes and the client when installed from the package with --ignore-scripts', async () => {
  const folder = installed('--ignore-scripts', pack(temporaryDirectory()));
  await expectToWork(folder);
  expectSmallFootprint(folder);
});
