// One lab has a dead node, a paused node and a node without the lab. Each command runs through node-1, to which they
// are other nodes, and once for each of them as the addressed node. test/upgrade has the same table for an older node.
import { beforeAll, describe, expect, it } from 'vitest';
import { findNode } from '../../src/cli/kit/ask/find-node.js';
import { NodeClient } from '../../src/cli/kit/ask/node-client.js';
import type { Bans, LabView } from '../../src/client/answers.js';
import { runLab, startLab } from '../support/lab-of.js';
import type { NodeProcess } from '../support/node-process.js';
import { useSharedProcesses } from '../support/node-processes.js';

const ABSENT = ['dead', 'paused', 'plain'] as const;
type Absent = (typeof ABSENT)[number];
type Result = Awaited<ReturnType<typeof runLab>>;

const REASONS = { dead: 'connection refused|not respond', paused: 'not respond', plain: 'its lab is off' };
const EXIT_CODES = { dead: 3, paused: 3, plain: 1 };

const processes = useSharedProcesses({ BLOCKCHAIN_DIFFICULTY: '1' });
let nodes: Record<Absent | 'node-1' | 'node-2', NodeProcess>;

const labOf = (name: keyof typeof nodes): Promise<LabView> => nodes[name].get<LabView>('/lab');
const naming = (name: Absent): unknown => expect.stringMatching(new RegExp(`\\b${name}\\b.*(${REASONS[name]})`));

beforeAll(async () => {
  nodes = await startLab(processes, { 'node-1': {}, 'node-2': {}, dead: {}, paused: {}, plain: { hasLab: false } });
  await Promise.all([nodes['node-1'].get('/lab/nodes'), nodes['node-2'].get('/lab/nodes')]);
  await nodes.dead.kill('SIGKILL');
  process.kill(Number(nodes.paused.pid), 'SIGSTOP');
});

interface Row {
  readonly command: string;
  readonly prepare?: () => Promise<unknown>;
  /** What the command prints although three other nodes are absent. */
  readonly output: RegExp;
  /** Whether the command succeeds without the addressed node. */
  readonly needsNoAddressee: boolean;
  readonly check?: () => Promise<void>;
}

const TABLE: readonly Row[] = [
  {
    command: 'status',
    prepare: () => nodes['node-2'].post('/lab/links/node-1', { delayMs: 1 }),
    output: /^The link of node-2 with node-1 is slower by 1 ms, for \d+ min.*\n$/,
    needsNoAddressee: false,
  },
  { command: 'messages', output: /▸ \d nodes connected \(\d+ messages\)/, needsNoAddressee: true },
  {
    command: 'mining off',
    output: /^node-1 mines: off\nnode-2 mines: off\n$/,
    needsNoAddressee: false,
    check: async () => expect((await labOf('node-2')).mining.mode).toBe('off'),
  },
  {
    command: 'cheat little-work',
    output: /node-2 refused it[^]*node-1 is banned/,
    needsNoAddressee: false,
    check: async () => expect((await nodes.plain.get<Bans>('/peers/bans')).bans).toEqual([]),
  },
  {
    command: 'heal',
    output: /^Ended: The link of node-2 with node-1 is slower by 1 ms\nEnded: node-2 has banned node-1\n$/,
    needsNoAddressee: true,
    check: async () => expect(await labOf('node-2')).toMatchObject({ links: [], banned: [] }),
  },
];

describe.each(TABLE)('lab $command', ({ command, prepare, output, needsNoAddressee, check }) => {
  let usual: Result;
  const addressed = new Map<Absent, Result>();

  // The runs mostly wait for the paused node, so they wait together.
  beforeAll(async () => {
    await prepare?.();
    const address = async (name: Absent) =>
      addressed.set(name, await runLab(nodes['node-1'], `${command} --node ${name}`));
    const first = runLab(nodes['node-1'], command);
    // Only the first heal has something to end.
    if (command === 'heal') await first;
    [usual] = await Promise.all([first, ...ABSENT.map(address)]);
  });

  it('does its work on the nodes that respond', async () => {
    expect(usual).toMatchObject({ code: 0, out: expect.stringMatching(output) });
    await check?.();
  });

  it.each(ABSENT)('names the %s node among the others', (name) => {
    expect(usual.out + usual.err).toEqual(naming(name));
  });

  it.each(ABSENT)('names the %s node if it is addressed', (name) => {
    expect(addressed.get(name)).toMatchObject({ code: needsNoAddressee ? 0 : EXIT_CODES[name], err: naming(name) });
  });
});

it.concurrent.each(ABSENT)('--node finds a node if the first that it tries is the %s node', async (name) => {
  const candidates = [nodes[name], nodes['node-1']].map(({ url }) => new NodeClient(url));
  const found = await findNode('node-2', candidates);
  expect((await found.ask('GET /status', {})).body.nodeId).toBe('node-2');
});

it('a paused node drops the changes whose callers have given up, and does not pass them on', async () => {
  const abandon = async (path: string, body: object): Promise<void> => {
    const init = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(500) };
    await expect(fetch(nodes.paused.url + path, init)).rejects.toThrow('timeout');
  };
  await Promise.all([
    abandon('/lab/heal', {}),
    abandon('/lab/mining', { hashRate: 7 }),
    abandon('/lab/via/node-2/lab/mining', { hashRate: 7 }),
  ]);
  await nodes['node-1'].post('/lab/links/node-2', { cut: true });
  process.kill(Number(nodes.paused.pid), 'SIGCONT');
  // This request takes the same steps as the heal, and comes after it.
  await nodes.paused.post('/lab/leases/later', {});
  expect((await labOf('node-1')).links).toMatchObject([{ nodeId: 'node-2', cut: true }]);
  for (const name of ['paused', 'node-2'] as const) expect((await labOf(name)).mining.hashRate).toBe(0);
});
