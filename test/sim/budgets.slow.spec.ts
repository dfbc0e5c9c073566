// Holds the work of three members to budgets. A little extra work hides in the noise of a benchmark, but not in a count.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { StatusQuery } from '../../src/node/api/ops/status-query.js';
import { TREE_SIZES } from '../../src/node/core/chain/tree/tree-sizes.js';
import { writeMembers } from '../support/members.js';
import { SimNetwork } from '../support/sim-network.js';
import { CountingMachine, KINDS_OF_WORK, countWork, type Work } from './work-counter.js';

/** The writer is the member that gets the posts. */
const ROLES = ['proposer', 'writer', 'third'] as const;
type Role = (typeof ROLES)[number];
type Table = Record<Role, Work>;

/** Each budget is a little above the count, so that a change in the order of messages does not exceed it. */
const BUDGETS = {
  perBlock: {
    proposer: { commits: 1.7, statements: 26, syncs: 3.3, hashes: 23, verifications: 4.7 },
    writer: { commits: 2.7, statements: 32, syncs: 4.3, hashes: 23, verifications: 4.7 },
    third: { commits: 1.7, statements: 26, syncs: 3.3, hashes: 21, verifications: 4.7 },
  },
  perThousandEntries: {
    proposer: { commits: 9, statements: 160, syncs: 10, hashes: 6_600, verifications: 16 },
    writer: { commits: 10, statements: 1_150, syncs: 11, hashes: 6_600, verifications: 16 },
    third: { commits: 9, statements: 135, syncs: 10, hashes: 6_600, verifications: 16 },
  },
} satisfies Record<string, Table>;

const SEED = 1;
const NAMES = ['ann', 'bob', 'cyd'];
const SETTINGS = { NETWORK_NAME: 'members', BLOCKCHAIN_FAST_BLOCKS: 'true' };
const WAITING_POST = '/blocks?wait=final';
const PLAIN_POST = '/blocks';
const SMALL_BLOCKS = 20;
/** Together, these lists are larger than a block, so the proposer fills its blocks as far as it may. */
const LISTS = 4;
const LIST_ENTRIES = 500;
const ENTRY_BYTES = 1_000;

let net: SimNetwork;
let machines: Map<string, CountingMachine>;
let names: Record<Role, string>;
let stopCounting: () => void;
let serial: number;

beforeEach(async () => {
  stopCounting = countWork();
  net = new SimNetwork({ seed: SEED, settings: SETTINGS });
  net.setConditions({ latencyMs: [1, 1] });
  machines = new Map(NAMES.map((name) => [name, new CountingMachine(net.clock)]));
  serial = 0;
  writeMembers(net.directory, NAMES);
  for (const [name, machine] of machines) {
    net.net.machines.set(name, machine);
    await machine.own(() => net.addMember(name, { bootstrap: NAMES, treeSizes: TREE_SIZES }));
  }
  await net.inVersion(1);
  await net.pass(5_000);
  const proposer = currentProposer();
  const [writer, third] = NAMES.filter((name) => name !== proposer) as [string, string];
  names = { proposer, writer, third };
});

afterEach(async () => {
  stopCounting();
  await net.close();
});

it('a block with one entry stays within its budget', async () => {
  const work = await measure(SMALL_BLOCKS, async () => {
    for (let block = 0; block < SMALL_BLOCKS; block++) await postAll(WAITING_POST, [nextText()], 200);
  });
  expectWithin(BUDGETS.perBlock, work);
});

it.each([
  ['wait for final', WAITING_POST, 200],
  ['do not wait', PLAIN_POST, 202],
])('full blocks of posts that %s stay within their budget', async (_, url, status) => {
  // The block size starts small, and grows only under load.
  await postAll(WAITING_POST, nextLists(), 200);
  const work = await measure((LISTS * LIST_ENTRIES) / 1_000, () => postAll(url, nextLists(), status));
  expectWithin(BUDGETS.perThousandEntries, work);
});

function currentProposer(): string {
  return net.node('ann').app.get(StatusQuery).status().proposerRule!.proposer!;
}

/** Returns a record with a key, so that the history index has work too. */
function nextText(): string {
  return JSON.stringify({ key: 'app', n: serial++, text: 'x'.repeat(ENTRY_BYTES - 100) });
}

function nextLists(): string[][] {
  return Array.from({ length: LISTS }, () => Array.from({ length: LIST_ENTRIES }, nextText));
}

/** Sends concurrent requests to the writer's REST API, and waits for the responses. */
async function postAll(url: string, posts: readonly (string | string[])[], status: number): Promise<void> {
  const { app } = net.node(names.writer);
  const responses = machines
    .get(names.writer)!
    .own(() => Promise.all(posts.map(async (data) => app.inject({ method: 'POST', url, payload: { data } }))));
  for (const { statusCode } of await net.clock.during('the posts return', responses)) expect(statusCode).toBe(status);
}

/** Returns the work that `post` causes, divided by `units`. It includes work that a member defers until it is idle. */
async function measure(units: number, post: () => Promise<void>): Promise<Table> {
  await settle();
  for (const machine of machines.values()) machine.takeWork();
  await post();
  await settle();
  expect(currentProposer(), 'the members must keep their roles').toBe(names.proposer);
  const workOf = (role: Role): Work => {
    const work = machines.get(names[role])!.takeWork();
    for (const kind of KINDS_OF_WORK) work[kind] /= units;
    return work;
  };
  return { proposer: workOf('proposer'), writer: workOf('writer'), third: workOf('third') };
}

async function settle(): Promise<void> {
  await net.final();
  await net.signed();
  await net.pass(1_000);
}

function expectWithin(budget: Table, measured: Table): void {
  const isOver = (role: Role, kind: keyof Work): boolean => measured[role][kind] > budget[role][kind];
  const cell = (role: Role, kind: keyof Work): string =>
    `${measured[role][kind]} ${isOver(role, kind) ? 'EXCEEDS' : 'of'} ${budget[role][kind]}`;
  const rows = [
    ['', ...KINDS_OF_WORK],
    ...ROLES.map((role) => [role, ...KINDS_OF_WORK.map((kind) => cell(role, kind))]),
  ];
  const table = rows.map((row) => row.map((text) => text.padStart(21)).join('')).join('\n');
  if (process.env['TEST_COUNTS'] !== undefined) console.log(table);

  if (ROLES.some((role) => KINDS_OF_WORK.some((kind) => isOver(role, kind)))) {
    expect.fail(
      `The members do more work than their budgets allow:\n${table}\n` +
        'Remove the extra work. If it is needed, raise the budget in this file, and give the reason in the commit message.',
    );
  }
  const uncounted = KINDS_OF_WORK.filter((kind) => ROLES.some((role) => measured[role][kind] === 0));
  expect(uncounted, 'work-counter.ts no longer intercepts the calls that do this work').toEqual([]);
}
