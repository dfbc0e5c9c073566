// @build tab
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Browser, Page, Worker } from 'playwright-core';
import type { LabView } from '../../src/client/answers.js';
import type { FetchInit } from '../../src/client/http/http.js';
import { MinichainClient } from '../../src/client/minichain-client.js';
import type { NewChainInput } from '../../src/playground/lab/in-node/lab-schemas.js';
import { waitFor } from '../support/wait.js';
import { visit, type Visit, type VisitOptions } from './browser.js';

export const TAB_FILE = resolve('dist/tab/minichain.html');

type Part = 'script' | 'sqlite';

const patternOf = (part: Part): RegExp => new RegExp(`(?<=id="${part}">)[^<]+`);

/** Returns a part that the build has packed into the file. */
export function partOf(part: Part): Buffer {
  const [packed = ''] = patternOf(part).exec(readFileSync(TAB_FILE, 'utf8')) ?? [];
  return gunzipSync(Buffer.from(packed, 'base64'));
}

/** Writes a copy of the file with other content in one part, and returns its path. */
export function copyWith(directory: string, part: Part, content: string): string {
  const path = join(directory, basename(TAB_FILE));
  writeFileSync(path, readFileSync(TAB_FILE, 'utf8').replace(patternOf(part), gzipSync(content).toString('base64')));
  return path;
}

interface TabOptions extends Omit<VisitOptions, 'path'> {
  /** A path on the disk, or the URL of the file on a host. */
  readonly file?: string;
}

/** Opens minichain.html without waiting for its nodes. */
export function visitFile(browser: Browser, { file = TAB_FILE, ...options }: TabOptions = {}): Promise<Visit> {
  const url = file.startsWith('http:') ? file : pathToFileURL(file).href;
  return visit(browser, { url: dirname(url) }, { path: basename(url), ...options });
}

/** An open minichain.html, with a client for each of its nodes. */
export class Tab {
  readonly page: Page;
  readonly nodes: readonly [MinichainClient, MinichainClient, MinichainClient];
  readonly #visit: Visit;

  private constructor(visited: Visit) {
    this.#visit = visited;
    this.page = visited.page;
    const clientOf = (port: number): MinichainClient => this.clientAt(`http://127.0.0.1:${port}`);
    this.nodes = [clientOf(8091), clientOf(8092), clientOf(8093)];
  }

  /** Resolves when the nodes are up, and the page has replaced the text about their start. */
  static async open(browser: Browser, options: TabOptions = {}): Promise<Tab> {
    const tab = new Tab(await visitFile(browser, options));
    await tab.page.locator('.top-bar, .tab-start[role=alert]').waitFor();
    const [failure] = await tab.page.locator('.tab-start').allInnerTexts();
    if (failure !== undefined) throw new Error([failure, ...tab.takeFaults()].join('\n'));
    return tab;
  }

  clientAt(url: string): MinichainClient {
    return new MinichainClient(url, { fetch: this.fetch });
  }

  /** Sends a request with the page's `fetch`, and waits for the whole response. */
  readonly fetch = async (url: string, init: Partial<FetchInit> = {}): Promise<Response> => {
    const { signal, ...request } = init;
    const exchange = this.page.evaluate(
      async ([address, options]) => {
        const response = await fetch(address, options);
        const { status, statusText } = response;
        const bytes = [...new Uint8Array(await response.arrayBuffer())];
        return { status, statusText, headers: [...response.headers], bytes };
      },
      [url, request] as const,
    );
    const aborted = new Promise<never>((_, reject) => {
      signal?.addEventListener('abort', () => reject(signal.reason as Error));
    });
    const { bytes, ...head } = await Promise.race([exchange, aborted]);
    return new Response(Uint8Array.from(bytes), head);
  };

  /** Returns the errors of the page and its workers, and the requests that have left the tab, since the last call. */
  takeFaults(): string[] {
    const file = this.page.url().replace(/[?#].*/, '');
    const outside = this.#visit.requests.splice(0).filter((url) => url !== file && !/^(blob|data):/.test(url));
    return [...this.#visit.faults.splice(0), ...outside.map((url) => `requested ${url}`)];
  }

  checkNoFaults(): void {
    const faults = this.takeFaults();
    if (faults.length > 0) throw new Error(`the tab has logged errors:\n${faults.join('\n')}`);
  }

  /** The worker that runs the cluster and its nodes. */
  async worker(): Promise<Worker> {
    for (const worker of this.page.workers()) {
      // Another worker may have ended in the meantime.
      if ((await worker.evaluate(() => self.name).catch(() => '')) === 'cluster') return worker;
    }
    throw new Error('the cluster has no worker');
  }

  async lab(): Promise<LabView> {
    return (await this.nodes[0].ask('GET /lab', {})).body;
  }

  async meshed(): Promise<void> {
    for (const node of this.nodes) {
      await waitFor(`${node.url} has two peers`, async () => (await node.status()).peers.connected >= 2);
    }
  }

  async agree(tip: string): Promise<void> {
    for (const node of this.nodes) {
      await waitFor(`${node.url} has ${tip}`, async () => (await node.status()).tip === tip);
    }
  }

  /** Resolves with clients for the new nodes, when each of them has a peer. */
  async add(count: number): Promise<MinichainClient[]> {
    const { body } = await this.nodes[0].ask('POST /lab/add', { body: { count } });
    const added = (body.added ?? []).map(({ url }) => this.clientAt(url));
    for (const node of added) {
      await waitFor(`${node.url} has a peer`, async () => (await node.status()).peers.connected > 0);
    }
    return added;
  }

  /** Restarts the nodes on an empty chain, and returns its name. */
  async newChain(rules: NewChainInput): Promise<string> {
    await this.nodes[0].ask('POST /lab/new-chain', { body: rules });
    const { name } = await waitFor('the new chain has started', async () =>
      (await this.lab()).chains?.find(({ isCurrent, isStarting }) => isCurrent && !isStarting),
    );
    await this.meshed();
    return name;
  }

  /** Goes to an address within the page, as the browser's history does. A reload would forget the chain. */
  async goTo(address: string): Promise<void> {
    await this.page.evaluate((rest) => {
      history.pushState(null, '', location.pathname + rest);
      for (const name of ['popstate', 'hashchange']) dispatchEvent(new Event(name));
    }, address);
  }

  /** @param heading as the panel shows it, such as "2 Paying". */
  async openChapter(number: number, heading: string | RegExp): Promise<void> {
    await this.goTo(`?learn=${number}`);
    await this.page.locator('.learn').getByRole('heading', { name: heading, level: 2 }).waitFor();
  }

  async speak(code: string): Promise<void> {
    await this.page.locator('select.language').selectOption(code);
    await this.page.locator(`html[lang=${code}]`).waitFor();
  }

  close(): Promise<void> {
    return this.page.context().close();
  }
}
