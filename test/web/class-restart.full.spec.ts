import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ClassView } from '../../src/playground/class/in-node/class-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { freePort } from '../support/free-port.js';
import { removableDirectory } from '../support/removable-directory.js';
import { openBrowser, visit } from './browser.js';

let directory: ReturnType<typeof removableDirectory>;
let cluster: ClusterProcess;
let browser: Browser;

beforeAll(async () => {
  directory = removableDirectory();
  // Without --data-dir, the class gets a directory that the user has never named.
  const options = ['--class-host', '127.0.0.1', '--class-port', String(await freePort()), '--fresh'];
  cluster = await ClusterProcess.start(directory.path, { options });
  browser = await openBrowser();
});

afterAll(async () => {
  await browser.close();
  await cluster.stop();
  directory.remove();
});

it('a phone joins again after a restart of node-1, stays nameless, and learns of Ctrl-C', async () => {
  const { origin, search } = new URL((await cluster.get<ClassView>(1, '/class')).url);
  const { page: phone } = await visit(
    browser,
    { url: origin },
    { path: search, viewport: { width: 390, height: 844 } },
  );
  const { page: teacher } = await visit(browser, { url: cluster.url(1) });
  await phone.getByLabel('Your name').fill('Rude Word');
  await phone.getByRole('button', { name: 'Join' }).click();
  await teacher.getByRole('button', { name: 'Hide name: Rude Word' }).click();
  await phone.getByText('Your teacher has hidden your name.').waitFor();

  const control = (verb: string): Promise<unknown> =>
    cluster.command(1, 'cluster', verb, 'node-1', '--config-dir', directory.path);
  expect(await control('stop')).toMatchObject({ code: 0 });
  await phone.getByText('The connection is lost').waitFor();
  expect(await control('start')).toMatchObject({ code: 0 });
  await phone.getByText('Please join again.').waitFor();
  await phone.getByRole('button', { name: 'Join' }).click();
  await phone.getByText('One moment, Rude Word').waitFor();

  const { page: projector } = await visit(browser, { url: cluster.url(1) }, { path: '?present' });
  await teacher.getByRole('button', { name: 'Let in without name: Rude Word' }).click();
  await phone.getByText('Your teacher has hidden your name.').waitFor();
  await projector.getByText('1 phone here').waitFor();
  expect(await projector.locator('.board .names').innerText()).toMatch(/guest 1$/);

  expect(await cluster.stop()).toBe(0);
  await phone.getByText('The lesson is over').waitFor();
});
