import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { TransactionStatus } from '../../src/client/answers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { isolateWalletTurns } from '../support/wallet-turns.js';

isolateWalletTurns();

const directory = removableDirectory();
let cluster: ClusterProcess;

beforeAll(async () => {
  const settings = '[coins]\nenabled = true\nmaturity = 1';
  cluster = await ClusterProcess.start(directory.path, { settings, miners: [], mayGrow: true });
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

const addedDirectories = (): string[] => readdirSync(directory.path).filter((name) => name.startsWith('added-'));
const has = async (n: number, id: string): Promise<boolean> => (await fetch(`${cluster.url(n)}/transactions/${id}`)).ok;

async function run(n: number, line: string): Promise<string> {
  const { code, text } = await cluster.command(n, ...line.split(' '));
  if (code !== 0) throw new Error(`${line}: ${text}`);
  return text;
}

async function idOf(n: number, line: string): Promise<string> {
  return /"id":"(\w+)"/.exec(await run(n, `${line} --json`))![1]!;
}

async function addIsolatedNode(): Promise<void> {
  await run(1, 'lab add');
  await cluster.agree((await cluster.get<{ tip: string }>(1, '/status')).tip, 2, 3, 4);
  await cluster.post(1, '/lab/partition', { groups: [['node-4']] });
}

it("a chain change hands over a killed node's entries and payments, except a lost conflict", async () => {
  const foreign = join(directory.path, `added-${new URL(cluster.url(4)).port}`);
  mkdirSync(foreign);
  writeFileSync(join(foreign, 'node.db'), 'not created by this cluster');
  await run(1, 'mine --to alice');
  await run(1, 'mine --to bob');
  await addIsolatedNode();
  const winner = await idOf(1, 'pay alice carol 5');
  const loser = await idOf(4, 'pay alice dave 5');
  const confirmed = [await idOf(4, 'pay bob shop 5'), await idOf(4, 'submit confirmed')];
  await run(4, 'mine --to eve');
  const childOfLoser = await idOf(4, 'pay dave shop 1');
  const pending = [await idOf(4, 'pay shop carol 2'), await idOf(4, 'submit pending')];
  await cluster.post(1, '/lab/nodes/node-4/kill');
  await run(1, 'lab new-chain');
  await run(1, 'lab chain minichain');

  expect(cluster.output).toContain('handed 2 payments, 2 entries of node-4 over to node-1');
  for (const id of [winner, ...confirmed, ...pending]) await waitFor('node-2 has it', () => has(2, id));
  expect([await has(1, loser), await has(1, childOfLoser)]).toEqual([false, false]);
  expect(addedDirectories()).toHaveLength(1);
  expect(existsSync(join(foreign, 'node.db'))).toBe(true);
});

it('Ctrl-C also hands over the blocks whose reward a payment spends', async () => {
  await addIsolatedNode();
  await run(4, 'mine --to eve');
  const id = await idOf(4, 'pay eve shop 5');
  expect(await cluster.stop()).toBe(0);
  cluster = await cluster.startAgain();
  expect(await cluster.get<TransactionStatus>(1, `/transactions/${id}`)).toMatchObject({ status: 'pending' });
  expect(addedDirectories()).toHaveLength(1);
});

it('the folder stays if a payment needs a heavier branch that only the added node has', async () => {
  await addIsolatedNode();
  await run(1, 'mine');
  await run(4, 'mine 2 --to dave');
  await run(4, 'pay dave shop 5');
  expect(await cluster.stop()).toBe(1);
  expect(cluster.output.replaceAll(/\s+/g, ' ')).toMatch(
    /kept \S+added-\d+-2, because .* lacks the coins for 1 payment/,
  );
  expect(addedDirectories()).toHaveLength(2);
});

it('a chain change fails if it has to keep a folder', async () => {
  cluster = await cluster.startAgain();
  await run(1, 'lab new-chain');
  await addIsolatedNode();
  await run(1, 'mine');
  await run(4, 'mine 2 --to dave');
  await run(4, 'pay dave shop 5');
  const { code, text } = await cluster.command(1, 'lab', 'chain', 'minichain');
  expect(code).toBe(1);
  expect(existsSync(/They are kept in:\n +(.+)/.exec(text)![1]!)).toBe(true);
  await run(1, 'lab chain minichain');
});
