import { expect, it } from 'vitest';
import type { Members, Status } from '../../src/client/answers.js';
import { seriousFaults } from './axe.js';
import { cellsOf, click, headline, open, post, row, search } from './log-view.js';
import { useShipmentLog } from './use-shipment-log.js';

const log = useShipmentLog();

it('plays no chapter on a network with members, and says how to start a teaching cluster', async () => {
  const { page } = await open(log, { path: '?learn=10' });
  const panel = page.getByRole('complementary', { name: 'Learn' });
  await panel.getByText(/has members.*minichain cluster/).waitFor();
  expect(await panel.getByRole('button').count()).toBe(0);
  await panel.getByRole('link', { name: 'Close' }).click();
  await headline(page, /^Entries become final/);
});

it('shows records faithfully, and keeps each inside its row on a phone', async () => {
  const wrap = (rest: object): string => JSON.stringify({ key: 'app', run: 'r', seq: 1, ...rest });
  const accents = '\u0301'.repeat(100);
  await post(
    log,
    wrap({ line: '{"sum":9007199254740993,"sum":1.10,"to":"M\\u00fcller\\u202e"}' }),
    wrap({ part: 2, parts: 3, line: 'middle' }),
    wrap({ encoding: 'base64', line: btoa('caf\xe9') }),
    JSON.stringify({ key: ['minichain/x', `a${accents}`, 'k'.repeat(256)], [`b${accents}`]: `<b>${'w'.repeat(900)}` }),
  );
  const { page } = await open(log, { viewport: { width: 360, height: 800 }, colorScheme: 'dark' });
  await row(page, 'middle').getByText('Part 2 of 3').waitFor();
  await row(page, 'caf\ufffd').getByText('Decoded from base64').waitFor();
  await row(page, 'minichain/x').getByText('<b>www').waitFor();
  expect(await row(page, 'Müller').locator('dd').allInnerTexts()).toEqual([
    '9007199254740993',
    '1.10',
    'Müller⟨U+202E⟩',
  ]);
  const overflows = await page
    .locator('.entry-key, .entry-text')
    .evaluateAll((all) => all.map((text) => getComputedStyle(text).overflowY));
  expect(overflows).not.toContain('visible');
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
  expect(await seriousFaults(page)).toEqual([]);
  await search(page, 'müller');
  await page.getByText('1 entry found').waitFor();
});

it('bounds its elements and requests while 5,000 entries arrive', async () => {
  const { page, faults, requests } = await open(log);
  await row(page, 'too warm').waitFor();
  requests.length = 0;
  for (let batch = 0; batch < 50; batch++) {
    const texts = Array.from({ length: 100 }, (_, n) => JSON.stringify({ key: `pallet/${n}`, scan: `batch-${batch}` }));
    expect((await post(log, ...texts)).ok).toBe(true);
    expect(await page.locator('main *').count()).toBeLessThan(800);
  }
  await row(page, 'batch-49').first().getByText('final', { exact: true }).waitFor();
  // Each round polls the status, the members, the mempool and the entries.
  const rounds = requests.filter((url) => url.endsWith('/members')).length + 2;
  expect(requests.length).toBeLessThanOrEqual(6 * rounds);
  await search(page, 'batch-7');
  await page.getByText(/Searched [\d,]+ entries, back to .* Older entries were not searched/).waitFor();
  const first = await page.locator('.log-entries .entry-key').allInnerTexts();
  await click(page, 'Search older entries');
  await page.getByText('100 entries found').waitFor();
  await click(page, 'Search older entries');
  await page.getByText('Searched back to the start of the log.').waitFor();
  const all = await page.locator('.log-entries .entry-key').allInnerTexts();
  expect(all.slice(0, 50)).toEqual(first);
  expect(new Set(all).size).toBe(100);
  expect(faults).toEqual([]);
});

it('words a stall with enough members, and a member that cannot vote', async () => {
  const json = await log.cluster.get<Members>(1, '/members');
  Object.assign(json.health!, { state: 'stalled', waitingSeconds: 720 });
  json.members[1]!.state = 'cannot-vote';
  const { page } = await open(log, {
    prepare: async (fresh) => void (await fresh.route('**/members', (route) => route.fulfill({ json }))),
  });
  await headline(page, /^Nothing becomes final, .* node-2 is reachable but cannot vote.* 12 minutes/);
  expect((await cellsOf(page, 'node-2')).slice(0, 2)).toEqual(['yes', 'no']);
});

it('shows the backlog and the age of the oldest entry, while entries wait', async () => {
  const json = await log.cluster.get<Status>(1, '/status');
  json.mempool = { transactions: 900, bytes: 90_000, backlog: 700, oldestAgeSeconds: 720 };
  const { page, faults } = await open(log, {
    prepare: async (fresh) => void (await fresh.route('**/status', (route) => route.fulfill({ json }))),
  });
  await page.getByText(/not shared 700 entries yet.* has waited 12 min/).waitFor();
  json.mempool = { transactions: 0, bytes: 0, backlog: 0, oldestAgeSeconds: 0 };
  await page.getByText('The oldest pending entry').waitFor({ state: 'detached' });
  expect(faults).toEqual([]);
});
