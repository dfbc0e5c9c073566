// A random walk over the lab's commands. After each step, every running node must agree with a model, and so must a
// node that has just been restarted.
import { afterAll, beforeAll, expect, it, onTestFailed } from 'vitest';
import type { LabView, Peers, Status } from '../../src/client/answers.js';
import { ALL_NODES, ClusterProcess } from '../support/cluster-process.js';
import { LabModel, type ModelNode } from '../support/lab-model.js';
import type { ChainBody } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { scaled } from '../support/scale.js';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { chooseSeed } from '../support/seed.js';

const STEPS = scaled(20, 200);
const DIFFICULTY = 3;
const CONFIGURED_RATE = 9_000;
const BLOCK_SECONDS = 4;
const POLL = { timeout: 20_000 };

const directory = removableDirectory();
const model = new LabModel(CONFIGURED_RATE);
let cluster: ClusterProcess;
let dice: SeededRandom;
let history: string[] = [];

beforeAll(async () => {
  const settings = `max_hash_rate = ${CONFIGURED_RATE}`;
  cluster = await ClusterProcess.start(directory.path, {
    settings,
    difficulty: DIFFICULTY,
    mayGrow: true,
    miners: ALL_NODES,
  });
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

const numberOf = (node: ModelNode): number => model.nodes.indexOf(node) + 1;
const otherThan = (node: ModelNode): ModelNode => dice.pick(model.running.filter((other) => other !== node));
const heightOf = async (node: ModelNode): Promise<number> =>
  (await cluster.get<Status>(numberOf(node), '/status')).height;

async function send(node: ModelNode, path: string, body: object = {}): Promise<void> {
  history.push(`${node.id} ${path} ${JSON.stringify(body)}`);
  const response = await cluster.post(numberOf(node), path, body);
  expect(response.ok, await response.text()).toBe(true);
}

async function control(node: ModelNode, verb: 'kill' | 'pause' | 'start' | 'resume'): Promise<void> {
  await send(otherThan(node), `/lab/nodes/${node.id}/${verb}`);
  model.setState(node, ({ kill: 'ended', pause: 'paused', start: 'running', resume: 'running' } as const)[verb]);
}

/** A step is sent to a running node. */
type Step = (node: ModelNode) => Promise<void>;

/** At most one node is down, so that another can always be restarted. */
const downOrUp: Step = async (node) => {
  const down = model.nodes.find(({ state }) => state !== 'running');
  if (down === undefined) return control(node, dice.pick(['kill', 'pause', 'pause'] as const));
  await control(down, down.state === 'paused' ? 'resume' : 'start');
  // This cannot wait for agreement, because a partition that has begun again would end meanwhile.
  const hasNews = async (): Promise<boolean> =>
    (await cluster.lab(numberOf(down))).cluster!.nodes.every(({ state }) => state === 'running');
  await expect.poll(hasNews, POLL).toBe(true);
  expect((await cluster.lab(numberOf(down))).groups).toEqual(model.groups);
};

const shares: Step = async (node) => {
  const named = dice.pick([{}, { [dice.pick(model.nodes).id]: dice.pick([30, 100]) }]);
  await send(node, '/lab/shares', { shares: named, seconds: BLOCK_SECONDS });
  model.share(named, 16 ** DIFFICULTY / BLOCK_SECONDS);
};

const mining: Step = async (node) => {
  const change = dice.pick([{ mode: 'off' }, { mode: 'always' }, { hashRate: 100 + dice.below(900) }]);
  const all = dice.next() < 0.3;
  await send(node, '/lab/mining', { ...change, all });
  model.setMining(all ? undefined : node, change);
};

const limit: Step = async (node) => {
  const wanted = { max: 1 + dice.below(2), fromHeight: (await heightOf(node)) + 1, breakAway: false };
  const all = dice.next() < 0.5;
  await send(node, '/lab/limit', { ...wanted, all });
  model.setLimit(all ? undefined : node, wanted);
};

const breakAway: Step = async (node) => {
  const wanted = { max: 2, fromHeight: (await heightOf(node)) + 1, breakAway: true };
  await send(node, '/lab/limit', wanted);
  model.setLimit(node, wanted);
  await send(node, '/blocks', { data: [1, 2, 3].map((n) => `entry ${wanted.fromHeight}.${dice.next()}.${n}`) });
  await expect.poll(() => heightOf(node), POLL).toBeGreaterThanOrEqual(wanted.fromHeight);
};

const partition: Step = async (node) => {
  // A brief one ends before the next step.
  const isBrief = dice.next() < 0.7;
  const groups = [[node.id], model.nodes.flatMap(({ id }) => (id === node.id ? [] : id))];
  await send(node, '/lab/partition', { groups, seconds: isBrief ? 1 : 600 });
  model.groups = isBrief ? null : groups;
};

const link: Step = async (node) => {
  const { id } = otherThan(node);
  const fault = dice.pick(['cut', 20] as const);
  await send(node, `/lab/links/${id}`, fault === 'cut' ? { cut: true } : { delayMs: fault });
  node.links.set(id, fault);
};

const shape: Step = async (node) => {
  model.shape = { name: dice.pick(['line', 'star'] as const), delayMs: dice.pick([0, 10]) };
  await send(node, '/lab/shape', model.shape);
};

const heal: Step = async (node) => {
  await send(node, '/lab/heal');
  model.heal();
};

/** Adds one node in all, and only where the shape has no say in its place. */
const add: Step = async (node) => {
  if (model.nodes.length > 3 || model.shape !== undefined) return;
  await send(node, '/lab/add', { via: node.id });
  model.add(node);
};

function summaryOf({ mining: own, limit: ownLimit, links, groups, shape: ownShape }: LabView): object {
  const faults = new Map(links.map(({ nodeId, cut, delayMs }) => [nodeId, cut ? 'cut' : delayMs]));
  return { mining: own, limit: ownLimit, links: faults, groups, shape: ownShape };
}

async function expectAgreement(): Promise<void> {
  for (const node of model.running) {
    const { id, state: _state, ...own } = node;
    await expect
      .poll(async () => summaryOf(await cluster.lab(numberOf(node))), { ...POLL, message: id })
      .toEqual({ ...own, groups: model.groups, shape: model.shape });
    const forbiddenPeers = async (): Promise<unknown[]> =>
      (await cluster.get<Peers>(numberOf(node), '/peers')).peers.filter((peer) =>
        model.nodes.some((other) => peer.connected && peer.id === other.id && !model.mayLink(node, other)),
      );
    await expect.poll(forbiddenPeers, { ...POLL, message: id }).toEqual([]);
  }
}

async function expectSameAfterRestart(node: ModelNode): Promise<void> {
  const { blocks } = await cluster.get<ChainBody>(numberOf(node), '/chain');
  const { beforeShares } = await cluster.lab(numberOf(node));
  await control(node, 'kill');
  await control(node, 'start');
  await expectAgreement();
  const after = await cluster.lab(numberOf(node));
  expect(after.breaches?.filter(({ hash }) => blocks.some((block) => block.hash === hash)) ?? []).toEqual([]);
  expect(after.beforeShares).toEqual(beforeShares);
}

async function walk(steps: readonly Step[]): Promise<void> {
  dice = new SeededRandom(chooseSeed());
  history = [];
  onTestFailed(() => console.log(history.join('\n')));
  await send(model.running[0]!, '/lab/reset');
  model.reset();
  let node = dice.pick(model.running);
  for (let count = 0; count < STEPS; count++) {
    if (node.state !== 'running' || dice.next() < 0.3) node = dice.pick(model.running);
    await dice.pick(steps)(node);
    await expectAgreement();
    await expectSameAfterRestart(node.state === 'running' ? node : dice.pick(model.running));
  }
}

// These walks keep to a few commands, because faults show when related commands follow each other on one node.
it.each<[string, Step[]]>([
  ['mining', [shares, mining, mining, downOrUp]],
  ['limits', [limit, breakAway, breakAway, breakAway, downOrUp]],
  ['links', [downOrUp, partition, downOrUp, partition, link, heal, partition]],
])('the nodes follow a random walk over %s, also after a restart', (_, steps) => walk(steps));

it('the nodes follow a random walk over all commands, also after a restart', () =>
  walk([shares, mining, limit, partition, link, shape, heal, add, add, downOrUp]));
