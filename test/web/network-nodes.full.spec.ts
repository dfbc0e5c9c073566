// @alone: twelve nodes use both cores.
// The chapters of "Network" in which nodes come and go.
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import type { MinichainClient } from '../../src/client/minichain-client.js';
import { waitFor } from '../support/wait.js';
import { seriousFaults } from './axe.js';
import { openBrowser } from './browser.js';
import { play } from './chapters.js';
import { setHidden } from './hide.js';
import { killAllPeers } from './split-network.js';
import { Tab } from './tab.js';

const JOIN = 19;
const STOP = 20;
/** For a step that starts nodes, or waits until they have found peers. */
const STEP_MS = 120_000;

let browser: Browser;
let tab: Tab;
let page: Page;
let learn: Locator;
beforeAll(async () => {
  browser = await openBrowser();
  tab = await Tab.open(browser, { bypassCSP: true, reducedMotion: 'reduce' });
  page = tab.page;
  learn = page.locator('.learn');
});
afterEach(() => tab.checkNoFaults());
afterAll(() => browser.close());

const buttonOf = (name: string | RegExp): Locator => learn.getByRole('button', { name });

/** Waits for the step with this button, gives the right answer if it has a question, and presses the button. */
async function step(name: string | RegExp, answer?: number): Promise<void> {
  await buttonOf(name).waitFor({ timeout: STEP_MS });
  if (answer !== undefined) await learn.locator(`input[name=guess][value="${answer}"]`).check();
  await buttonOf(name).press('Enter');
}

async function taskBefore(name: string | RegExp): Promise<string> {
  await buttonOf(name).waitFor({ timeout: STEP_MS });
  return learn.locator('.task > p').first().innerText();
}

const clientOf = (nodeId: string): MinichainClient =>
  tab.clientAt(`http://127.0.0.1:${8090 + Number(nodeId.replace('node-', ''))}`);

/** @param asked a running node. */
async function nodesIn(state: string, asked: string): Promise<string[]> {
  const { cluster } = (await clientOf(asked).ask('GET /lab', {})).body;
  return (cluster?.nodes ?? []).flatMap((node) => (node.state === state ? node.nodeId : []));
}

/** Asks every running node for its peers, and returns each link as "node-1 node-2". */
async function linksOf(asked: string): Promise<string[]> {
  const lists = (await nodesIn('running', asked)).map(async (nodeId) => {
    const { peers } = (await clientOf(nodeId).ask('GET /peers', {})).body;
    return peers.flatMap(({ id, connected }) => (connected ? [nodeId, id!].toSorted().join(' ') : []));
  });
  return [...new Set((await Promise.all(lists)).flat())].toSorted();
}

it('a newcomer finds peers through one address, outlives its bootstrap node, and introduces the next', async () => {
  await tab.openChapter(JOIN, /A newcomer joins/);
  await step('Mine 3 blocks');
  await step('Start the newcomer', 0);
  const arrived = await taskBefore('Go on');
  const [, addresses, peer = ''] =
    /^node-13 asked node-12, got (one|\d+) more address(?:es)?, and connected to (node-\d+)/.exec(arrived) ?? [];
  const { peers } = (await clientOf('node-13').ask('GET /peers', {})).body;
  const told = peers.filter(({ learntFrom }) => learntFrom === 'node-12');
  expect(told.map(({ id }) => id)).toContain(peer);
  // The bootstrap node may have named more since.
  expect(addresses === 'one' ? 1 : Number(addresses)).toBeLessThanOrEqual(told.length);
  expect(arrived).toContain('up to block 3.');
  await page.locator('.subject .map-links').getByText('Address from node-12:').waitFor();
  expect(await page.locator('.subject .map-picture .route').count()).toBe(0);
  expect(await seriousFaults(page)).toEqual([]);

  const summary = await play(page);
  expect(summary).toContain('Does the newcomer get that block? You guessed right');
  expect(summary).toContain('node-13 joined through node-12, and went on without it. Then node-14 joined');
  expect(await nodesIn('ended', 'node-1')).toEqual(['node-12']);
  for (const nodeId of ['node-13', 'node-14']) expect((await clientOf(nodeId).status()).height).toBe(4);
});

it('a star breaks with its centre, a free network outlives all kills, and an eclipse hides a block', async () => {
  await tab.openChapter(STOP, /Try to stop it/);
  await step('Build a star');
  await buttonOf('Kill node-1').waitFor({ timeout: STEP_MS });
  const all = await nodesIn('running', 'node-1');
  await step('Kill node-1', 2);
  expect(await taskBefore('Let the nodes choose')).toContain(`One kill left ${all.length - 1} parts`);
  expect((await clientOf('node-2').status()).peers.connected).toBe(0);
  await step('Let the nodes choose');
  await step('Kill the node with the most links', 0);
  await buttonOf('I am done').waitFor({ timeout: STEP_MS });

  const kills = learn.locator('.scoreboard dd').first();
  const untilKills = (count: number): Promise<unknown> =>
    waitFor(`the page has counted ${count} kills`, async () => (await kills.innerText()) === String(count), STEP_MS);
  // The star's centre counts too.
  await untilKills(2);

  await page.setViewportSize({ width: 360, height: 640 });
  const areButtonsInSight = (): Promise<boolean> =>
    learn.locator('.kill-buttons button').evaluateAll((buttons) =>
      buttons.every((button) => {
        const { x, bottom, width } = button.getBoundingClientRect();
        return button.contains(document.elementFromPoint(x + width / 2, bottom - 2));
      }),
    );
  await expect.poll(areButtonsInSight).toBe(true);
  await page.setViewportSize({ width: 1280, height: 800 });

  const victim = page.locator('.subject .network-node:not(.down) .station').first();
  await victim.press('Enter');
  await page.locator('.subject .selection').getByRole('button', { name: /^Kill/ }).press('Enter');
  await untilKills(3);
  await learn.locator('.scoreboard li').first().waitFor({ timeout: STEP_MS });
  expect(await seriousFaults(page)).toEqual([]);

  // The former centre returns while the tab is hidden. Its links from the time of the star must not count.
  const asked = (await page.locator('.subject .network-node:not(.down) .name').first().textContent())!;
  const newLinks = async (): Promise<number> => Number(await learn.locator('.scoreboard dd').last().innerText());
  const countBefore = await newLinks();
  const seen = new Set<string>();
  await setHidden(page, true);
  await clientOf(asked).ask('POST /lab/nodes/:id/:verb', { params: { id: 'node-1', verb: 'start' } });
  const isCounted = async (): Promise<boolean> => {
    const links = await linksOf(asked).catch(() => []);
    for (const link of links) seen.add(link);
    const own = links.filter((link) => link.startsWith('node-1 '));
    return own.length >= 2 && (await newLinks()) - countBefore >= own.length;
  };
  await waitFor('the page has counted the links of node-1', isCounted, STEP_MS);
  await setHidden(page, false);
  const isDrawn = async (): Promise<boolean> => {
    const links = await linksOf(asked);
    for (const link of links) seen.add(link);
    return (await page.locator('.subject .wire.connected').count()) === links.length;
  };
  await waitFor('the map has the links that the nodes report', isDrawn, STEP_MS);
  const counted = (await newLinks()) - countBefore;
  // The links that were counted since must be among those that the nodes have reported.
  const latest = (await learn.locator('.scoreboard li').allInnerTexts()).slice(0, counted);
  await isDrawn();
  for (const text of latest)
    expect(seen).toContain(
      text
        .match(/node-\d+/g)!
        .toSorted()
        .join(' '),
    );

  await killAllPeers(page);
  await learn.getByText(/^You split it with \d+ kills/).waitFor({ timeout: STEP_MS });
  // The centre was killed once, and runs again.
  const [survivor = ''] = await page.locator('.subject .network-node:not(.down) .name').allTextContents();
  await untilKills((await nodesIn('ended', survivor)).length + 1);

  const busiest = buttonOf('Kill the node with the most links');
  const killAnother = async (): Promise<boolean> => {
    // The button ignores a click while it is busy, and never kills the last node.
    await busiest.dispatchEvent('click');
    return (await kills.innerText()) === String(all.length);
  };
  await waitFor('one node is left', killAnother, STEP_MS);
  await busiest.and(learn.locator('[aria-disabled=true]')).waitFor();
  await step('I am done');
  const result = await taskBefore('Start all nodes again');
  const [, last = ''] = new RegExp(`^After ${all.length} kills, only (node-\\d+) is left`).exec(result) ?? [];
  expect(await nodesIn('running', last)).toEqual([last]);

  const summary = await play(page);
  const [, eclipsed = '', own, rest] =
    /(node-\d+) is still linked to node-.* at block (\d+), and the rest is at block (\d+)/.exec(summary) ?? [];
  const status = await clientOf(eclipsed).status();
  expect(status.peers.connected).toBeGreaterThan(0);
  expect([Number(own), Number(rest)]).toEqual([status.height, status.height + 1]);
  expect(await nodesIn('running', last)).toEqual(all);

  const namesOf = (role: string): Promise<string[]> =>
    page.locator(`.eclipse-picture .is-${role} title`).allTextContents();
  const labels = await page
    .locator('.eclipse-picture :is(.is-victim, .is-attacker) text:not(.letter)')
    .evaluateAll((texts) => texts.map((text) => text.getBoundingClientRect().toJSON() as DOMRect));
  // The lines of one node's label touch each other, so compare only the middle of each line.
  const covers = (a: DOMRect, b: DOMRect): boolean =>
    a !== b && a.left < b.right && b.left < a.right && Math.abs(a.y - b.y) < 0.7 * a.height;
  expect(labels.filter((one) => labels.some((other) => covers(one, other)))).toEqual([]);
  const [inside] = (await clientOf(last).ask('GET /lab', {})).body.groups!;
  expect([...(await namesOf('victim')), ...(await namesOf('attacker'))].toSorted()).toEqual(inside!.toSorted());
  expect(await namesOf('victim')).toEqual([eclipsed]);
  for (const nodeId of await namesOf('other')) expect((await clientOf(nodeId).status()).height).toBe(Number(rest));
  expect(await seriousFaults(page)).toEqual([]);
});
