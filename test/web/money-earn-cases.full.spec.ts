import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openBrowser } from './browser.js';
import { openOnPhone, playThrough } from './money-on-phone.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

describe('on a network with a small reward, a distant halving and no wait for rewards', () => {
  let network: ThreeNodes;
  beforeAll(async () => {
    const all = { COINS_ENABLED: 'true', COINS_REWARD: '1', COINS_MATURITY: '1' };
    network = await startThreeNodes({ all, labs: [1, 2, 3] });
  });
  afterAll(() => network.stop());

  it('“Where coins come from” says so, and shows the schedule', async () => {
    const visited = await openOnPhone(browser, network.nodes[0].url, 11);
    const { summary, stages, tasks } = await playThrough(visited);
    expect(summary).toContain('a reward can be spent in the very next block');
    expect(tasks.at(-1)).toContain('The next halving, at block 210, is too far away');
    expect(stages.at(-1)).toContain('1 Block 1 0.50 Block 210 0.25 Block 420');
    await visited.page.context().close();
  });

  it('“Paying” scales the payment to the reward', async () => {
    const visited = await openOnPhone(browser, network.nodes[0].url, 12);
    const { summary } = await playThrough(visited);
    expect(summary).toContain('Your 1 became 0.50 for the shop');
    await visited.page.context().close();
  });
});
