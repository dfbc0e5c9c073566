import { beforeAll, beforeEach, expect, it } from 'vitest';
import { runLab, startLab } from '../../../test/support/lab-of.js';
import type { NodeProcess } from '../../../test/support/node-process.js';
import { useSharedProcesses } from '../../../test/support/node-processes.js';
import type { LabView } from '../../client/answers.js';

const LIMIT = { max: 2, fromHeight: 4, breakAway: false };

const processes = useSharedProcesses({ BLOCKCHAIN_DIFFICULTY: '1', BLOCKCHAIN_MAX_REORG_DEPTH: '2' });
let nodes: Record<'a' | 'b' | 'dead', NodeProcess>;

const lab = (words: string) => runLab(nodes.a, words);
const limits = () => Promise.all([nodes.a, nodes.b].map(async (node) => (await node.get<LabView>('/lab')).limit));

beforeAll(async () => {
  nodes = await startLab(processes, { a: {}, b: {}, dead: {} });
  await nodes.a.get('/lab/nodes');
  await nodes.dead.kill('SIGKILL');
  // The node that gets the requests does not have the highest tip.
  await nodes.a.post('/lab/links/b', { cut: true });
  await nodes.b.post('/mine', { blocks: 3 });
});
beforeEach(() => lab('limit off').then(() => undefined));

it('gives the nodes one height above all tips, and lifts the limit of some or all', async () => {
  expect(await lab('limit 2')).toMatchObject({
    code: 0,
    out: 'a, b: at most 2 entries or payments in a block, from block 4\n',
    err: expect.stringContaining('dead has missed this change'),
  });
  const { out } = await lab('limit off --on b --json');
  expect(JSON.parse(out)).toMatchObject({ limit: LIMIT, others: [{ nodeId: 'b' }, { nodeId: 'dead' }] });
  expect(await limits()).toEqual([LIMIT, undefined]);
  expect((await lab('limit off')).out).toBe('a, b: no limit\n');
});

it('lets a node break away once the others have the limit', async () => {
  const { code, err } = await lab('limit 2 --break-away --on b');
  expect([code, await limits()]).toEqual([1, [undefined, undefined]]);
  expect(err).toContain(`\n  minichain lab limit 2 --on a --url ${nodes.a.url}\n`);
  await lab('limit 2 --on a');
  await lab('limit 2 --break-away --on b');
  expect(await limits()).toEqual([LIMIT, { ...LIMIT, breakAway: true }]);
});

it.each([
  ['limit 2 --on a,z', 1, 'there is no node "z"'],
  ['limit 2 --on a,dead', 3, 'no node was changed, because dead is absent'],
  ['limit 2 --break-away --on a,b', 1, 'no running node is left to break away from'],
  ['limit 2 --break-away', 2, '--break-away needs a limit and the nodes'],
  ['limit off --break-away --on a', 2, '--break-away needs a limit and the nodes'],
  ['limit 2 --on ,', 2, 'It must name nodes'],
  ['limit 0', 2, ', or off'],
])('%s changes nothing', async (words, code, message) => {
  expect(await lab(words)).toMatchObject({ code, out: '', err: expect.stringContaining(message) });
  expect(await limits()).toEqual([undefined, undefined]);
});

it('refuses a limit for which another node could have to undo too many blocks', async () => {
  const body = { max: 2, nodes: ['b'], fromHeight: 1 };
  const response = await fetch(`${nodes.a.url}/lab/limit`, { method: 'POST', body: JSON.stringify(body) });
  expect(await response.json()).toMatchObject({ status: 409, code: 'reorg-too-deep' });
  expect(await limits()).toEqual([undefined, undefined]);
});
