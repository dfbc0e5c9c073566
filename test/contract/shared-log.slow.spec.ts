import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { ClusterProcess } from '../support/cluster-process.js';
import { MINICHAIN } from '../support/launcher.js';
import { fencesOf } from '../support/manual.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const block = (part: string): string =>
  fencesOf('docs/log/shared-log.md').find(({ text }) => text.includes(part))!.text;

it('the first commands of docs/log/shared-log.md show a history and verify a proof', async () => {
  const options = block('minichain cluster').trim().split(' ').slice('./minichain cluster'.split(' ').length);
  const cluster = await ClusterProcess.start(temporaryDirectory(), { options });
  onTestFinished(async () => void (await cluster.stop()));
  const script = block('minichain stamp').replaceAll('./minichain', MINICHAIN);
  const { stdout } = await promisify(execFile)('sh', ['-ec', script], {
    cwd: temporaryDirectory(),
    env: { PATH: process.env['PATH'], MINICHAIN_URL: cluster.url(1) },
  });
  expect(stdout).toMatch(/final.*"event":"loaded"/);
  expect(stdout).toContain('contract.txt existed by');
});
