import { readdirSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import type { LabView } from '../../src/client/answers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { isolateWalletTurns } from '../support/wallet-turns.js';

isolateWalletTurns();

const directory = removableDirectory();
let cluster: ClusterProcess;

const command = (n: number, line: string) => cluster.command(n, ...line.split(' '));
const addedDirectories = (): string[] => readdirSync(directory.path).filter((name) => name.startsWith('added-'));
const has = async (n: number, id: string): Promise<boolean> => (await fetch(`${cluster.url(n)}/transactions/${id}`)).ok;

async function run(n: number, line: string): Promise<string> {
  const { code, text } = await command(n, line);
  if (code !== 0) throw new Error(`${line}: ${text}`);
  return text;
}

const idOf = async (n: number, line: string): Promise<string> =>
  /"id":"(\w+)"/.exec(await run(n, `${line} --json`))![1]!;

beforeAll(async () => {
  const settings = '[coins]\nenabled = true\nmaturity = 1';
  cluster = await ClusterProcess.start(directory.path, { settings, miners: [], mayGrow: true });
  await run(1, 'mine --to alice');
});

beforeEach(async () => {
  await run(1, 'lab add');
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

it('refuses while only the node has an entry or a payment, and removes it once they have spread', async () => {
  await run(1, 'lab partition node-4');
  const confirmed = await idOf(4, 'pay alice bob 5');
  await run(4, 'mine 2');
  const refusal = (what: string) => ({ code: 1, text: expect.stringContaining(`node-4 has the ${what}`) });
  expect(await command(1, 'lab remove node-4')).toEqual(refusal(`payment ${confirmed}`));
  const pending = await idOf(4, 'submit pending');
  expect(await command(4, 'lab remove node-4')).toEqual(refusal(`entry ${pending}`));

  expect(addedDirectories()).toHaveLength(1);

  await run(1, 'lab heal');
  for (const id of [confirmed, pending]) await waitFor('node-1 has it', () => has(1, id));
  expect(await run(1, 'lab remove node-4')).not.toContain('node-4');
  expect(addedDirectories()).toEqual([]);
  expect((await cluster.lab(2)).nodes).toHaveLength(3);
  expect(cluster.output).not.toContain('node-4 has ended as requested');
});

it('loses no entry that the node acknowledges during its removal', async () => {
  const ids: string[] = [];
  const post = async (): Promise<string | undefined> => {
    for (;;) {
      const response = await cluster.post(4, '/blocks', { data: `entry ${ids.length}` });
      const { id, code } = (await response.json()) as { id?: string; code?: string };
      if (id === undefined) return code;
      ids.push(id);
    }
  };
  const posting = post();
  await waitFor('some entries are posted', () => ids.length > 20);
  await run(1, 'lab remove node-4');
  expect(await posting).toBe('node-leaving');
  for (const id of ids) await waitFor('node-1 has it', () => has(1, id));
});

it('keeps one of two nodes that only share an entry with each other', async () => {
  await run(1, 'lab add');
  await run(1, 'lab partition node-4,node-5');
  const id = await idOf(4, 'submit shared');
  await waitFor('node-5 has it', () => has(5, id));
  const answers = await Promise.all([4, 5].map((n) => cluster.post(1, `/lab/nodes/node-${n}/remove`)));
  expect(answers.map(({ status }) => status)).toContain(409);
  for (const { nodeId } of (await cluster.lab(1)).cluster!.nodes.slice(3)) await run(1, `lab remove ${nodeId} --force`);
  expect(await cluster.lab(1)).toMatchObject({ groups: null, cluster: { nodes: { length: 3 } } });
});

it('needs --force for a node that is down or stopped, and never removes a configured node', async () => {
  const down = { code: 1, text: expect.stringContaining('node-4 is not running, and may have') };
  await run(1, 'lab kill node-4');
  expect(await command(1, 'lab remove node-4')).toEqual(down);
  await run(1, 'lab new-chain');
  await run(1, 'lab chain minichain');
  expect(await command(1, 'lab remove node-4')).toEqual(down);
  expect(await command(1, 'lab remove node-2 --force')).toEqual({ code: 1, text: expect.stringContaining('no added') });
  const lab = JSON.parse(await run(1, 'lab remove node-4 --force --json')) as LabView;
  expect([lab.cluster!.stopped, addedDirectories()]).toEqual([undefined, []]);
});

it('lets a node remove itself, and closes the gap in a line', async () => {
  await run(1, 'lab add');
  await run(1, 'lab shape line');
  await run(4, 'lab remove node-4');
  await waitFor('its folder is gone', () => addedDirectories().length === 1);
  await cluster.agree(await cluster.mine(1, 1), 5);
});
