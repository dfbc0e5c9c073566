import type { Browser } from 'playwright-core';
import { openBrowser, visit } from '../../web/browser.js';
import type { Row } from '../report.js';
import { compare, count } from './compare.js';
import { LENGTHS, generateChain } from './inputs.js';
import type { Workspace } from './workspace.js';

export async function page(workspace: Workspace): Promise<Row[]> {
  const browser = await openBrowser();
  workspace.onClose(() => browser.close());
  const rows: Row[] = [];
  for (const length of LENGTHS) {
    const chain = (sideBlocks: boolean): string =>
      generateChain(workspace.newFolder(), workspace.seed, length, { sideBlocks });
    const [forked, plain] = [await workspace.startCluster(chain(true)), await workspace.startCluster(chain(false))];
    const comparison = await compare({
      label: `the page, ${count(length / 2)} side blocks`,
      subject: () => showTip(browser, forked.url(1), length),
      baselineName: 'without them',
      baseline: () => showTip(browser, plain.url(1), length),
    });
    rows.push(...comparison);
    await Promise.all([forked.stop(), plain.stop()]);
  }
  return rows;
}

/** Opens the page, and waits until it has the trees of all three nodes and draws one. */
async function showTip(browser: Browser, url: string, height: number): Promise<void> {
  const { page: tab } = await visit(browser, { url }, { bypassCSP: true });
  await tab.waitForFunction(`
    performance.getEntriesByType('resource').filter(({ name }) => name.includes('/forks')).length >= 3 &&
    document.querySelector('[role=treeitem]') !== null &&
    document.body.innerText.replaceAll(',', '').includes('agree on block ${height}')`);
  await tab.context().close();
}
