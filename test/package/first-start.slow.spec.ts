import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import type { ClassView } from '../../src/playground/class/in-node/class-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { freePort } from '../support/free-port.js';
import { temporaryDirectory } from '../support/temp-dir.js';

// .ci/run runs this right after `npm ci`, when nothing has been built yet.
it('`npm start` builds all that a cluster and a class need', async () => {
  const started = await ClusterProcess.start(temporaryDirectory(), { program: [resolve('scripts/start.mjs')] });
  expect(await started.stop()).toBe(0);
  const options = ['--class-host', '127.0.0.1', '--class-port', String(await freePort())];
  const lesson = await ClusterProcess.start(temporaryDirectory(), { options });
  const page = await fetch((await lesson.get<ClassView>(1, '/class')).url);
  expect(await page.text()).toContain('<html');
  expect(await lesson.stop()).toBe(0);
});
