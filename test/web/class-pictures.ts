import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import type { ClassView } from '../../src/playground/class/in-node/class-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { freePort } from '../support/free-port.js';
import { Phone } from '../support/phone.js';
import { visit } from './browser.js';
import { save, waitUntilStill } from './picture.js';

const NAMES = 'Ben Chloé Dmitri Elif Farid Grace Hugo Ines Jun Kofi Leila Mateo Noor Oskar Priya Rosa Sam Tariq'.split(
  ' ',
);
/** Number of blocks to mine, enough for a picture of the chain. */
const BLOCKS = 9;
/** Number of nonces that each phone tries between two checks of the chain height. */
const TRIES = 20_000;

/** Takes screenshots of a class that is mining: one of the projector and one of a phone. */
export async function takeClass(browser: Browser, directory: string): Promise<void> {
  const port = String(await freePort());
  const options = ['--class-host', '127.0.0.1', '--class-port', port, '--data-dir', join(directory, 'class')];
  const cluster = await ClusterProcess.start(join(directory, 'class-config'), { options });
  try {
    const { url } = await cluster.get<ClassView>(1, '/class');
    const { origin, search } = new URL(url);
    const { page: wall } = await visit(browser, { url: cluster.url(1) }, { path: '?present' });
    const size = { width: 390, height: 844 };
    const { page: phone } = await visit(browser, { url: origin }, { path: search, viewport: size });
    await phone.getByLabel('Your name').fill('Ada');
    await phone.getByRole('button', { name: 'Join' }).click();
    await phone.getByRole('button', { name: 'Mine' }).click();
    const others: Phone[] = [];
    for (const name of NAMES) others.push(await Phone.join(url, name, TRIES));
    await wall.getByText(`${NAMES.length + 1} phones here`).waitFor();
    await wall.getByRole('button', { name: 'Show the blocks' }).click();
    for (let height = 0; height < BLOCKS;) {
      for (const other of others) await other.try(TRIES);
      ({ height } = await cluster.get<{ height: number }>(1, '/status'));
    }
    await phone.getByText(/^You found block/).waitFor();
    await save(phone, 'class-phone');
    // The score is updated later than the tree.
    await phone.getByRole('button', { name: 'Stop mining' }).click();
    await waitUntilStill(wall);
    await save(wall, 'class-mines');
  } finally {
    await cluster.stop();
  }
}
