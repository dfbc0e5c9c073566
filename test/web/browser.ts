// @build program page phone
import { existsSync } from 'node:fs';
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core';

/** Browser paths in order of preference. The headless shell opens a page in two thirds of the time. */
const BROWSERS = ['/usr/bin/chromium-headless-shell', '/usr/bin/google-chrome', '/usr/bin/chromium'];
const CHROMIUM = process.env['CHROMIUM'] ?? BROWSERS.find((path) => existsSync(path)) ?? '/usr/bin/chromium';
const FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-first-run',
  // Chromium uses only the last --disable-features flag, so this list repeats the features that Playwright disables.
  `--disable-features=${[
    // Each new page would load the address bar's popups, which takes longer than loading our page.
    'WebUIOmniboxPopup',
    'WebUIOmniboxAimPopup',
    'AimEnabled',
    'AvoidCorsURLLoaderRestartOnRedirect',
    'AvoidUnnecessaryBeforeUnloadCheckSync',
    'BlockOriginHeaderModificationOnRedirect',
    'DestroyProfileOnBrowserClose',
    'DialMediaRouteProvider',
    'GlobalMediaControls',
    'HttpsUpgrades',
    'LensOverlay',
    'MediaRouter',
    'NetworkTimeServiceQuerying',
    'OptimizationHints',
    'PaintHolding',
    'ThirdPartyStoragePartitioning',
    'Translate',
  ].join()}`,
];

/** Default timeout for page actions. It is many times what an idle machine needs. */
const WAIT_MS = 60_000;

/**
 * Launches Chromium with `flags` in addition to the default flags.
 * @throws Error with installation advice if no browser is found.
 */
export async function openBrowser(flags: readonly string[] = []): Promise<Browser> {
  if (!existsSync(CHROMIUM)) {
    throw new Error(
      `${CHROMIUM} is missing: run apt-get install chromium, or set CHROMIUM to the path of another Chromium`,
    );
  }
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: [...FLAGS, ...flags] });
  return browser.on('context', (context) => context.setDefaultTimeout(WAIT_MS));
}

/** An open page of a node, with the errors and requests recorded on it. */
export interface Visit {
  readonly page: Page;
  /** Console errors, uncaught exceptions, and requests to hosts other than the nodes. */
  readonly faults: string[];
  /** URLs that the page requested, except the parts that a lab's page only fetches into the cache. */
  readonly requests: string[];
}

export interface VisitOptions extends BrowserContextOptions {
  /** The part of the URL after `/`, such as `?present`. */
  readonly path?: string;
  /** Whether the "Details" switch is on, which shows curl commands, JSON and hash rates. */
  readonly details?: boolean;
  /** Called before the page opens. */
  readonly prepare?: (page: Page) => Promise<unknown>;
}

export async function visit(
  browser: Browser,
  node: { readonly url: string },
  options: VisitOptions = {},
): Promise<Visit> {
  const { path = '', details = false, prepare, ...rest } = options;
  const context = await browser.newContext({
    viewport: { width: 1280, height: 800 },
    ...rest,
  });
  if (details) await context.addInitScript(() => localStorage.setItem('shows details', 'true'));
  const page = await context.newPage();
  const faults: string[] = [];
  const requests: string[] = [];
  page.on('pageerror', (error) => faults.push(error.stack ?? error.message));
  page.on('console', (message) => {
    // The browser logs every 404 and 409. Those are expected for resources that may not exist: the lab, the single file,
    // a search target or a proof.
    const isExpected =
      /\/(lab|minichain\.html|blocks\/\w+(\?limit=\d)?|transactions\/\w+(\/proof\?.*|\/safety)?)$/.test(
        message.location().url,
      );
    // The page keeps polling a node that is down, to tell that from a proxy's interference. It also asks the home node
    // for another way to that node, and the home node may be going down too.
    const isPollOfDeadNode =
      /\/(status|lab\/nodes)$/.test(message.location().url) && message.text().includes('net::ERR_');
    if (message.type() === 'error' && !isExpected && !isPollOfDeadNode) faults.push(message.text());
  });
  page.on('request', (request) => {
    const isForCache = request.resourceType() === 'fetch' && request.url().includes('/assets/');
    if (!isForCache) requests.push(request.url());
    // A file, a blob and a data URL have no host.
    if (!['127.0.0.1', ''].includes(new URL(request.url()).hostname)) faults.push(`requested ${request.url()}`);
  });
  await prepare?.(page);
  await page.goto(`${node.url}/${path}`);
  return { page, faults, requests };
}

/** Returns the accessible names of the blocks that the tree currently draws. */
export function blockNames(page: Page): Promise<string[]> {
  return page
    .locator('[role=treeitem]')
    .evaluateAll((items) => items.map((item) => item.getAttribute('aria-label') ?? ''));
}

/**
 * Returns the result that "Edit the past" shows for each block: either "valid" or the code of the broken rule. The code
 * is visible only to screen readers.
 */
export const verdicts = async (page: Page): Promise<string[]> =>
  (await page.locator('.judged .verdict').allInnerTexts()).map((text) => /\((.+)\)$/.exec(text)?.[1] ?? text);
