import '../../common/english.js';
import { h, render } from 'preact';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { copyBlocks, startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { MinichainClient } from '../../client/minichain-client.js';
import { walletKeyOf } from '../../client/payments/wallets.js';
import { addTexts } from '../../common/text/texts.js';
import { readLanguage } from '../language/language-folder.js';
import { change, setServingUrl } from '../model/node-states.js';
import type { PeerRow } from '../model/wire.js';
import { balanceOf, useSides } from './wallet-sides.js';

// There is no tab that could be hidden.
vi.mock('../streams/batches.js', () => ({
  whenVisible: (run: () => void) => run(),
  whenVisibleAfter: (ms: number, run: () => void) => void setTimeout(run, ms),
}));
// Preact compares its container with the document.
vi.stubGlobal('document', {});
addTexts(readLanguage('en'));

const ALICE = walletKeyOf('alice', []);
const BOB = walletKeyOf('bob', []);
/** The component under test draws nothing, so Preact needs no real element. */
const container = {} as Element;

let one: RestApp;
let two: RestApp;
let three: RestApp;
let reading: ReturnType<typeof useSides>;

const urlOf = (app: RestApp): string => `http://127.0.0.1:${app.port}`;

beforeEach(async () => {
  const start = (n: number): Promise<RestApp> =>
    startRestApp({
      MINICHAIN_NODE_NODE_ID: `node-${n}`,
      MINICHAIN_COINS_ENABLED: 'true',
      MINICHAIN_COINS_MATURITY: '1',
    });
  [one, two, three] = await Promise.all([start(1), start(2), start(3)]);
  setServingUrl(urlOf(two));
  await one.post('/mine', { to: ALICE });
  await Promise.all([copyBlocks(one, two, 1, 1), copyBlocks(one, three, 1, 1)]);
});

afterEach(async () => {
  render(null, container);
  reading = undefined;
  // The model keeps every node that it has seen, but ignores those without an id.
  for (const app of [one, two, three]) change(urlOf(app), { nodeId: '', link: 'down' });
  await Promise.all([one, two, three].map((app) => app.close()));
});

/** Tells the model the nodes' current state, as their events would. */
async function report(): Promise<void> {
  for (const app of [one, two, three]) {
    const [{ json: status }, { json: mempool }] = await Promise.all([app.get('/status'), app.get('/mempool')]);
    const tip = { hash: status.tip, height: status.height };
    // Without links, even nodes that agree would be a split network.
    const others = ['node-1', 'node-2', 'node-3'].filter((id) => id !== status.nodeId);
    const peers = others.map((id) => ({ id, connected: true }) as PeerRow);
    change(urlOf(app), { nodeId: status.nodeId, link: 'live', status, tip, mempool, peers });
  }
}

function show(at?: readonly string[]): void {
  const Wallets = (): null => {
    reading = useSides([ALICE, BOB], at);
    return null;
  };
  render(h(Wallets, {}), container);
}

/** Returns a line for each side: its nodes, and the cents of alice and bob. */
function columns(): string[] | undefined {
  return reading?.sides.map(
    ({ nodeIds, wallets }) => `${nodeIds.join(' ')}: ${[...wallets.values()].map(balanceOf).join(' ')}`,
  );
}

async function split(): Promise<void> {
  await Promise.all([one.post('/mine', { to: ALICE }), three.post('/mine', { to: BOB })]);
  await copyBlocks(one, two, 2, 2);
}

it('asks only the home node while the nodes agree', async () => {
  await report();
  show();
  await expect.poll(columns).toEqual(['node-2: 5000 0']);
});

it('shows each side of a split, and asks the home node for its own', async () => {
  await split();
  await report();
  show();
  await expect.poll(columns).toEqual(['node-1 node-2: 10000 0', 'node-3: 5000 5000']);
  expect(reading?.sides.map(({ url }) => url)).toEqual([urlOf(two), urlOf(three)]);
});

it('returns to one side, without the losing reward, when the split heals', async () => {
  await split();
  await report();
  show();
  await expect.poll(columns).toHaveLength(2);
  await one.post('/mine', { to: ALICE });
  await Promise.all([copyBlocks(one, two, 3, 3), copyBlocks(one, three, 2, 3)]);
  await report();
  await expect.poll(columns).toEqual(['node-2: 15000 0']);
});

it('merges branches that agree about these wallets', async () => {
  await Promise.all([one, two, three].map((app) => app.post('/mine')));
  await report();
  show();
  await expect.poll(columns).toEqual(['node-1 node-2 node-3: 5000 0']);
});

it('tells nodes with one tip apart by their pending payments', async () => {
  await new MinichainClient(urlOf(three)).pay({ from: 'alice', to: 'bob', amountCents: 500, feeCents: 0 });
  await report();
  show(['node-1', 'node-3']);
  await expect.poll(columns).toEqual(['node-1: 5000 0', 'node-3: 4500 500']);
});

it('keeps a chain of pending payments, and their change, out of the totals at the tip', async () => {
  const client = new MinichainClient(urlOf(three));
  await client.pay({ from: 'alice', to: 'bob', amountCents: 500, feeCents: 10 });
  await client.pay({ from: 'bob', to: 'carol', amountCents: 200, feeCents: 1 });
  await report();
  show(['node-1', 'node-3']);
  const figures = (): unknown =>
    reading?.sides.map(({ wallets }) =>
      [...wallets.values()].map((view) => `${view.totalCents} ${view.pendingNetCents}`),
    );
  await expect.poll(figures).toEqual([
    ['5000 0', '0 0'],
    ['5000 -510', '0 299'],
  ]);
});

it('keeps the other side, and says why one is missing, if a node does not respond', async () => {
  await split();
  await report();
  await three.close();
  show();
  await expect.poll(columns).toEqual(['node-1 node-2: 10000 0']);
  expect(reading?.error).toBeTruthy();
});
