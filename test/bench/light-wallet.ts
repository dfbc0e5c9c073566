import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Browser } from 'playwright-core';
import { MinichainClient, WalletWatch, type Fetch } from '../../src/client/client.js';
import { MAX_BLOCK_WEIGHT } from '../../src/consensus/coins/check-coins.js';
import { outputsFor, paymentOf, walletOf } from '../support/coins.js';
import type { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { openBrowser } from '../web/browser.js';
import { CoinChain, PARAMS, divide } from './coins/chains.js';
import { Nodes, sync } from './coins/nodes.js';
import { unlessInterrupted } from './interruption.js';
import { median, type Report, type Row } from './report.js';

const BLOCKS = Number(process.env['BENCH_BLOCKS'] ?? 100_000);
/** The payers' coins would not last for many more. */
const MAX_PAYMENTS = 20_000;
const OWN_PAYMENTS = 10;
const ROUNDS = 3;

const keyOf = (name: string): string => walletOf(name).key.toString('hex');

/** Measures a light wallet's first sync: beside a full node's, and on a long chain in the command and in Chromium. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  const nodes = new Nodes(directory.path);
  try {
    const rows = await unlessInterrupted(async () => [...(await firstSync(nodes)), ...(await longChain(nodes))]);
    return { name: `a light wallet's first sync, medians of ${ROUNDS} rounds`, rows };
  } finally {
    await nodes.close();
    directory.remove();
  }
}

/** The blocks are full, and the wallet's payments are spread over them. Neither time includes the program's start. */
export async function firstSync(nodes: Nodes): Promise<Row[]> {
  const chain = fullBlocks(Math.min(MAX_PAYMENTS, Math.ceil(BLOCKS / 5)));
  const source = await nodes.start('full-blocks', chain);
  const [light, full]: [number[], number[]] = [[], []];
  let lightBytes = 0;
  const counting: Fetch = async (url, init) => {
    const response = await fetch(url, init);
    lightBytes += Number(response.headers.get('content-length') ?? NaN);
    return response;
  };
  for (let round = 0; round < ROUNDS; round++) {
    const joiner = await nodes.create(`full-blocks-joiner-${round}`);
    full.push(await sync(joiner, source, chain.blocks.length));
    await joiner.kill();

    lightBytes = 0;
    const startMs = performance.now();
    const asked = new Map([['source', new MinichainClient(source.url, { fetch: counting })]]);
    const { items } = await (await WalletWatch.open(keyOf('phone'), asked)).once(asked);
    light.push(performance.now() - startMs);
    checkCount(items.length, OWN_PAYMENTS);
  }
  await source.kill();
  const fullBytes = chain.blocks.reduce((sum, block) => sum + block.bytes.length, 0);
  const label = `first sync of a light wallet with ${OWN_PAYMENTS} payments`;
  return [
    { label, value: median(light), unit: 'ms', ratio: median(light) / median(full) },
    { label: 'first sync of a full node (baseline)', value: median(full), unit: 'ms' },
    { label: "the wallet's download", value: lightBytes / 1_000, unit: 'kB', ratio: lightBytes / fullBytes },
    { label: "the full node's blocks (baseline)", value: fullBytes / 1_000, unit: 'kB' },
  ];
}

/** Each payment spends the change of an earlier one, so that only a few empty blocks have to provide the coins. */
function fullBlocks(count: number): CoinChain {
  const chain = new CoinChain();
  const unspent = chain.spread(Math.floor(MAX_BLOCK_WEIGHT / 3));
  const payments = Array.from({ length: count }, (_, at) => {
    const { name, output } = unspent[at]!;
    const recipient = at % Math.ceil(count / OWN_PAYMENTS) === 0 ? 'phone' : 'shop';
    const payment = paymentOf([name, recipient, 1], [output], PARAMS.genesis.hash);
    unspent.push({ name, output: outputsFor(name, payment)[0]! });
    return payment;
  });
  chain.confirm(payments);
  return chain;
}

async function longChain(nodes: Nodes): Promise<Row[]> {
  const chain = new CoinChain();
  const payments = Math.ceil(BLOCKS / 10);
  chain.confirm(chain.spread(payments).map((owned) => divide(owned, ['shop', owned.name])));
  chain.earn('miner', BLOCKS - chain.blocks.length);
  const source = await nodes.start('long', chain);
  const browser = await openBrowser();
  try {
    const rows: Row[] = [];
    for (const [wallet, count] of [['bob', 0] as const, ['shop', payments] as const]) {
      const [command, page, stalls]: [number[], number[], number[]] = [[], [], []];
      for (let round = 0; round < ROUNDS; round++) {
        command.push(await commandMs(source, wallet));
        const { items, tookMs, stallMs } = await inBrowser(browser, source, wallet);
        checkCount(items, count);
        page.push(tookMs);
        stalls.push(stallMs);
      }
      const label = `${BLOCKS.toLocaleString('en')} blocks and ${count.toLocaleString('en')} payments, the command`;
      rows.push(
        { label, value: median(command), unit: 'ms' },
        { label: 'the same in Chromium', value: median(page), unit: 'ms', ratio: median(page) / median(command) },
        { label: "the page's longest stall", value: median(stalls), unit: 'ms' },
      );
    }
    return rows;
  } finally {
    await browser.close();
  }
}

async function commandMs({ launcher, url }: NodeProcess, wallet: string): Promise<number> {
  const startMs = performance.now();
  await promisify(execFile)(process.execPath, [launcher, 'wallet', 'watch', keyOf(wallet), '--once', '--ask', url]);
  return performance.now() - startMs;
}

async function inBrowser(
  browser: Browser,
  { url }: NodeProcess,
  wallet: string,
): Promise<{ items: number; tookMs: number; stallMs: number }> {
  const page = await (await browser.newContext({ bypassCSP: true })).newPage();
  await page.route('**/browser.js', (route) => route.fulfill({ path: 'dist/client/browser.js' }));
  await page.goto(`${url}/status`);
  const result = await page.evaluate<{ items: number; tookMs: number; stallMs: number }>(`(async () => {
    const { MinichainClient, WalletWatch } = await import('/browser.js');
    const startMs = performance.now();
    let [lastMs, stallMs] = [startMs, 0];
    const tick = () => { stallMs = Math.max(stallMs, performance.now() - lastMs); lastMs = performance.now(); };
    setInterval(tick, 1);
    const nodes = new Map([['source', new MinichainClient(location.origin)]]);
    const { items } = await (await WalletWatch.open('${keyOf(wallet)}', nodes)).once(nodes);
    tick();
    return { items: items.length, tookMs: lastMs - startMs, stallMs };
  })()`);
  await page.context().close();
  return result;
}

function checkCount(found: number, expected: number): void {
  if (found !== expected) throw new Error(`the wallet has found ${found} of ${expected} payments`);
}
