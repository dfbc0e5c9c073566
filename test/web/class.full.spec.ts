import type { Browser, BrowserContext, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TransactionStatus } from '../../src/client/answers.js';
import type { ClassView } from '../../src/playground/class/in-node/class-schemas.js';
import { converged } from '../support/node-process.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';
import { setHidden } from './hide.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

/**
 * Host name that maps to 127.0.0.2. Browsers treat a loopback address as a secure context, but a real phone does not
 * treat the teacher's address as one.
 */
const HOST_NAME = 'phone';
const RESOLVER_FLAG = `--host-resolver-rules=MAP ${HOST_NAME} 127.0.0.2`;

/** Opens the page as a phone would after scanning the QR code. */
async function scan(browser: Browser, url: string): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 390, height: 844 }, hasTouch: true, bypassCSP: true });
  const page = await context.newPage();
  await page.goto(url);
  return page;
}

async function join(page: Page, name: string): Promise<void> {
  await page.getByLabel('Your name').fill(name);
  await page.getByRole('button', { name: 'Join' }).click();
}

describe('a class with phones', () => {
  let network: ThreeNodes;
  /** The last browser has neither WebAssembly nor a JIT compiler, as in Lockdown Mode. */
  let browsers: Browser[];
  let phones: Page[];
  let link: string;
  const classroom = (): Promise<ClassView> => network.nodes[0].get<ClassView>('/class');
  const guestNamed = async (name: string): Promise<ClassView['guests'][number]> =>
    (await classroom()).guests.find((guest) => guest.name === name)!;

  beforeAll(async () => {
    const first = { CLASS_PORT: '0', CLASS_HOST: '127.0.0.2', CLASS_SPACING_SECONDS: '1', CLASS_MAX_GUESTS: '3' };
    network = await startThreeNodes({ first, labs: [1] });
    browsers = await Promise.all(
      [[], [], ['--js-flags=--jitless']].map((flags) => openBrowser([RESOLVER_FLAG, ...flags])),
    );
    link = (await classroom()).url.replace('127.0.0.2', HOST_NAME);
    phones = await Promise.all(browsers.map((browser) => scan(browser, link)));
  });
  afterAll(async () => {
    await Promise.all(browsers.map((browser) => browser.close()));
    await network.stop();
  });

  it('mines in three browsers over plain http, one of them without WebAssembly', async () => {
    const names = ['Ada', '<b>Ben</b>', 'Chlo\u200b\u202eé'];
    for (const [index, page] of phones.entries()) {
      expect(await page.evaluate(() => isSecureContext)).toBe(false);
      await join(page, names[index]!);
      await page.getByRole('button', { name: 'Mine' }).click();
    }
    await Promise.all(phones.map((page) => page.getByRole('heading', { name: /^You found block \d+!$/ }).waitFor()));
    // One mining phone is enough for the remaining tests, and uses less CPU.
    for (const page of [phones[0]!, phones[2]!]) await page.getByRole('button', { name: 'Stop mining' }).click();
    const { blocks } = await converged(network.nodes, ({ length }) => length > 3);
    expect(blocks.length).toBeGreaterThan(3);
    const { guests } = await classroom();
    expect(guests.map(({ name }) => name)).toEqual(['Ada', '<b>Ben</b>', 'Chloé']);
    // A phone lists only the last eight blocks, which may all be the others'. Ben now mines alone.
    await phones[0]!.getByText('<b>Ben</b>').first().waitFor();
  });

  it('has no serious axe-core violations on the phone', async () => {
    expect(await seriousFaults(phones[0]!)).toEqual([]);
  });

  it('writes a text into the chain, and shows the teacher its author', async () => {
    const { page, faults } = await visit(browsers[0]!, network.nodes[0]);
    const [phone] = phones;
    await phone!.getByLabel('Write into the chain').fill('<i>hello</i>');
    await phone!.getByRole('button', { name: 'Send' }).click();
    await phone!.getByText('Sent.').waitFor();
    const message = page.getByRole('region', { name: 'Entries of the class' }).getByRole('listitem');
    await message.getByText('<i>hello</i>').waitFor();
    expect(await message.innerText()).toMatch(/Ada/);

    await message.getByRole('button', { name: 'Hide name: Ada' }).click();
    await phone!.getByText('Your teacher has hidden your name.').waitFor();
    // Ada's earlier blocks may have left the list of the last eight.
    await phone!.getByRole('button', { name: 'Mine' }).click();
    await phones[1]!
      .getByText(/^guest \d+$/)
      .first()
      .waitFor();
    await phone!.getByRole('button', { name: 'Stop mining' }).click();
    expect(faults).toEqual([]);
    await page.context().close();
  });

  it("shows a race as boxes, and no text of an entry on the projector's cards", async () => {
    const [one] = network.nodes;
    const id = await one.submit('not for the wall');
    const height = await waitFor('the entry is in a block', async () => {
      const { block } = await one.get<TransactionStatus>(`/transactions/${id}`);
      return block?.index;
    });
    for (const [mode, line] of [
      ['', /^(not for the wall|<i>hello<\/i>)$/],
      ['?present', /^\d+ entr(y|ies)$/],
    ] as const) {
      const { page, requests } = await visit(browsers[0]!, one, { path: `${mode}#/block/${height}` });
      await page.getByRole('button', { name: 'Show blocks as cards', pressed: false }).click();
      await page.locator('.box:has([aria-selected=true]) .line', { hasText: line }).waitFor();
      await page
        .locator('.entry-text', { hasText: mode === '' ? 'not for the wall' : 'text hidden' })
        .first()
        .waitFor();
      expect(requests.some((url) => url.endsWith('?limit=2'))).toBe(mode === '');
      await page.context().close();
    }
  });

  it('refuses a guest who has a wrong code, or when the room is full', async () => {
    const page = await scan(browsers[0]!, link.replace(/r=\w+/, 'r=NONE'));
    await join(page, 'Dora');
    await page.getByText('This room code is wrong').waitFor();
    await page.getByLabel('The code on the wall').fill(new URL(link).searchParams.get('r')!.toLowerCase());
    await page.getByRole('button', { name: 'Join' }).click();
    await page.getByText('The room is full').waitFor();
    await page.context().close();
  });

  it('continues as the same guest after a lost connection and after a reload', async () => {
    const phone = phones[1]!;
    const context: BrowserContext = phone.context();
    const before = await guestNamed('<b>Ben</b>');
    await context.setOffline(true);
    // A second connection for the same guest makes the room close the phone's connection. Reconnecting then fails,
    // because the phone is offline.
    const id = await phone.evaluate(
      (key) => (JSON.parse(localStorage.getItem(key)!) as { id: string }).id,
      'minichain guest',
    );
    const secondConnection = new AbortController();
    await fetch(`${new URL((await classroom()).url).origin}/work/${id}`, { signal: secondConnection.signal });
    await phone.getByRole('button', { name: 'Continue here' }).click();
    await phone.getByText('The connection is lost').waitFor();
    secondConnection.abort();
    await context.setOffline(false);
    await phone.getByText('Looking for block').waitFor();
    await phone.reload();
    await phone.getByText('Looking for block').waitFor();
    await waitFor('Ben finds more blocks', async () => (await guestNamed('<b>Ben</b>')).blocks > before.blocks);
    expect((await classroom()).guests).toHaveLength(3);
  });

  it('pauses mining while the page is hidden', async () => {
    const phone = phones[1]!;
    await setHidden(phone, true);
    await phone.getByText('Waiting for work').waitFor();
    await setHidden(phone, false);
    await phone.getByText('Looking for block').waitFor();
  });

  it('stays within the request limit if the target is far too easy, as after a long break', async () => {
    const phone = phones[2]!;
    await phone.evaluate(() => {
      const post = Reflect.get(Worker.prototype, 'postMessage');
      Worker.prototype.postMessage = function (work?: object): void {
        Reflect.apply(post, this, [work && { ...work, shareTarget: 'ff'.repeat(32) }]);
      };
    });
    const statuses: number[] = [];
    phone.on('response', (response) => void (response.url().endsWith('/found') && statuses.push(response.status())));
    await phone.getByRole('button', { name: 'Mine' }).click();
    // The room accepts a burst of 40.
    await expect.poll(() => statuses.length).toBeGreaterThan(60);
    expect(statuses).not.toContain(429);
    await phone.getByRole('button', { name: 'Stop mining' }).click();
  });

  it('notifies a phone that it was removed', async () => {
    const { number } = await guestNamed('Chloé');
    await network.nodes[0].post(`/class/guests/${number}`, { state: 'removed' });
    await phones[2]!.getByText('You are no longer in the room').waitFor();
    // A removal turns approval on, which would keep the next test's phone waiting.
    await network.nodes[0].post('/class/settings', { approvesNames: false });
  });

  it('recognises at the link a phone that typed the code, and counts it only while it is there', async () => {
    const { page: projector } = await visit(browsers[0]!, network.nodes[0], { path: '?present' });
    const phone = await scan(browsers[0]!, new URL(link).origin);
    await phone.getByLabel('The code on the wall').fill((await classroom()).code.toLowerCase());
    await join(phone, 'Dora');
    await projector.getByText('3 phones here').waitFor();
    await phone.goto(link);
    await phone.getByRole('button', { name: 'Mine' }).waitFor();
    await phone.getByText('3 phones here').waitFor();
    await phone.context().close();
    // The projector may still be showing the reload, during which the phone was gone too.
    await waitFor('the room has lost Dora', async () => (await guestNamed('Dora')).lastSeenSeconds !== 0);
    await projector.getByText('2 phones here').waitFor();
    await expect.poll(() => projector.locator('.board .names').innerText()).not.toContain('Dora');
    await projector.context().close();
  });
});
