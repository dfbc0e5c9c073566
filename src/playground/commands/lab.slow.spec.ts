import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { HASH, STATUS, run, serve } from '../../../test/support/cli-rig.js';
import type { LabView } from '../../client/answers.js';

const LAB: LabView = {
  nodeId: 'node-1',
  mining: { mode: 'entries', hashRate: 0, share: null },
  links: [],
  groups: null,
  groupsEndInSeconds: null,
  nodes: [],
  cluster: { nodes: [{ nodeId: 'node-1', url: 'http://127.0.0.1:8091', state: 'running' }] },
  chains: null,
};
const CUT = { nodeId: 'node-2', cut: true, delayMs: 0, jitterMs: 0, endsInSeconds: 600 };

describe('lab', () => {
  it('reports an intact network only if no link is cut', async () => {
    let links: LabView['links'] = [];
    const bodies: string[] = [];
    const url = await serve({
      'GET /lab': () => ({ body: { ...LAB, links } }),
      'POST /lab/links/node-2': (body) => {
        bodies.push(body);
        links = [CUT];
        return { body: { ...LAB, links } };
      },
    });
    expect((await run(['lab', '--url', url])).out).toMatch(/^No link is cut or slow\n\nnode +state/);
    const { code, out } = await run(['lab', 'cut', 'node-2', '--url', url]);
    expect([code, bodies]).toEqual([0, ['{"cut":true}']]);
    expect(out).toBe('The link of node-1 with node-2 is cut, for 10 min\n');
    expect((await run(['lab', 'status', '--url', url])).out).toContain(out);
  });

  it.each(['status', 'mining off', 'limit off', 'shares', 'partition node-1', 'shape line', 'new-chain', 'chain a'])(
    '%s names the connected nodes that the lab does not control',
    async (command) => {
      const chain = { name: 'a', difficulty: 4, retargetInterval: 0, isFirst: true, isCurrent: true };
      const lab = () => ({ body: { ...LAB, chains: [chain] } });
      const peers = [
        { id: 'tiny', key: 'k2', connected: true },
        { id: 'node-1', key: 'k3', connected: true },
        { id: 'gone', key: 'k4', connected: false },
      ];
      const changes = ['mining', 'limit', 'shares', 'partition', 'shape', 'chains/a', 'new-chain'];
      const url = await serve({
        'GET /lab': lab,
        'GET /status': () => ({ body: { nodeId: 'node-1', key: 'k1' } }),
        'GET /peers': () => ({ body: { connected: 2, peers } }),
        ...Object.fromEntries(changes.map((path) => [`POST /lab/${path}`, lab])),
      });
      const { code, err } = await run(['lab', ...command.split(' '), '--url', url]);
      expect([code, err]).toEqual([0, expect.stringContaining('warning: the lab does not control node-1, tiny. ')]);
    },
  );

  it('shows own rules and the newest refusal as text', async () => {
    const breach = { hash: HASH, height: 5, rule: 'own', count: 1, reason: 'spam\u0007' } as const;
    const rules = { ownRule: { name: 'no spam', fromHeight: 3 }, breaches: [{ ...breach, height: 4 }, breach] };
    const url = await serve({ 'GET /lab': () => ({ body: { ...LAB, ...rules } }) });
    expect((await run(['lab', 'status', '--url', url])).out).toContain(
      'node-1: own rule "no spam", from block 3\n  refused: block 5 and all on top of it (spam\\u{7}), and 1 other branch\n',
    );
  });

  it('limits the payments per block, and lists that limit only while it is set', async () => {
    let { mining } = LAB;
    const url = await serve({
      'GET /lab': () => ({ body: { ...LAB, mining } }),
      'POST /lab/mining': (body) => {
        mining = { ...mining, ...JSON.parse(body) };
        return { body: { ...LAB, mining } };
      },
    });
    expect((await run(['lab', 'status', '--url', url])).out).not.toContain('mines');
    const { out } = await run(['lab', 'mining', 'off', '--max-payments', '1', '--url', url]);
    expect(out).toBe('node-1 mines: off, at most 1 payment per block\n');
    expect((await run(['lab', 'status', '--url', url])).out).toContain(out);
  });

  it('draws the pace of a node even if its lab is off', async () => {
    const blocks = [1, 2, 3].map((index) => ({ index, time: index, seconds: index - 1, difficulty: 1, hashes: 16 }));
    const pace = { averageSeconds: 1.5, targetSpacingSeconds: 2, nextRetarget: 10, blocks };
    const url = await serve({ 'GET /chain/pace?blocks=3': () => ({ body: pace }) });
    const { code, out } = await run(['lab', 'pace', '--blocks', '3', '--url', url]);
    expect(code).toBe(0);
    expect(out).toMatch(/^ +goal│╌╌●$/m);
    expect(out).toContain('A block every 1.5 s on average; the goal is 2 s.');
    const json = await run(['lab', 'pace', '--blocks', '3', '--url', url, '--json']);
    expect(JSON.parse(json.out)).toEqual(pace);
    expect(await run(['lab', 'pace', '--blocks', '0', '--url', url])).toMatchObject({ code: 2, out: '' });
  });

  it.each([80, 50])('lists the whole names of the chains in %d columns', async (width) => {
    const rules = { difficulty: 4, retargetInterval: 10, targetSpacingSeconds: 5, isStarting: false };
    const coins = { rewardCents: 5_000, halvingInterval: 210, maturity: 3 };
    const chains = [
      { ...rules, name: 'minichain', isFirst: true, isCurrent: false },
      { ...rules, name: 'lab-20270104-010203', isFirst: false, isCurrent: true, coins },
    ];
    const url = await serve({ 'GET /lab': () => ({ body: { ...LAB, chains } }) });
    const { out } = await run(['lab', 'chains', '--url', url], { width });
    expect(out).toMatch(/^ {2}minichain .*\n\* lab-20270104-010203 .* 50\n.*next start opens\sminichain\n$/m);
    expect(Math.max(...out.split('\n').map((line) => line.length))).toBeLessThanOrEqual(width);
  });

  it('waits for an added node that is idle between two attempts to catch up', async () => {
    const added = [{ nodeId: 'node-1', url: 'http://127.0.0.1:8091', via: 'node-2' }];
    let height = 0;
    const url = await serve({
      'GET /lab': () => ({ body: LAB }),
      'POST /lab/add': () => ({ body: { ...LAB, added } }),
      'GET /lab/via/node-1/peers': () => ({ body: { connected: 1, peers: [] } }),
      'GET /lab/via/node-1/status': () => ({
        body: { height: ++height, sync: { state: 'idle', mayBeBehind: height < 3 } },
      }),
    });
    expect((await run(['lab', 'add', '--url', url])).out).toMatch(/^node-1 .* 3$/m);
  });

  /** Runs `lab add` in a lab of two nodes. By the command's clock, each poll takes 50 s. */
  async function addNode(heightAt: (poll: number) => number, targetHeight: number, connected = 1) {
    let polls = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => polls * 50_000);
    onTestFinished(() => clock.mockRestore());
    const added = [{ nodeId: 'node-1', url: 'http://127.0.0.1:8091', via: 'node-2' }];
    const lab = { ...LAB, nodes: ['http://127.0.0.1:8091', 'http://127.0.0.1:8092'] };
    const url = await serve({
      'GET /lab': () => ({ body: lab }),
      'POST /lab/add': () => ({ body: { ...lab, added } }),
      'GET /lab/via/node-1/peers': () => ({ body: { connected, peers: [] } }),
      'GET /lab/via/node-1/status': () => {
        const height = heightAt(++polls);
        const state = height < targetHeight ? 'blocks' : 'idle';
        const sync = { ...STATUS.sync, state, height, targetHeight, progress: height / targetHeight };
        return { body: { ...STATUS, height, sync } };
      },
    });
    return { ...(await run(['lab', 'add', '--url', url])), polls };
  }

  it('returns at the first poll that finds an added node connected and in sync', async () => {
    expect(await addNode(() => 5, 5)).toMatchObject({ code: 0, polls: 1 });
  });

  it('waits for an added node as long as it makes progress, and shows that', async () => {
    const { code, out, err } = await addNode((poll) => poll * 1_000, 6_000);
    expect([code, out]).toEqual([0, expect.stringMatching(/^node-1 .* 6,?000$/m)]);
    expect(err).toMatch(/^node-1: blocks 50.*3,000 of 6,000$/m);
  });

  it.each([
    [1, 'node-1 made no progress for 2'],
    [0, 'node-1 found no peer'],
  ])('gives up on an added node that is stuck with %i peers', async (connected, message) => {
    const { code, err } = await addNode(() => 1, 6_000, connected);
    expect([code, err]).toEqual([1, expect.stringContaining(message)]);
    expect(err.split('\n')).toHaveLength(3);
  });

  it('sends each change to its route', async () => {
    const asked: string[] = [];
    const answer =
      (name: string) =>
      (body: string): { body: LabView } => {
        asked.push(`${name} ${body}`);
        return { body: LAB };
      };
    const names = [
      'POST /lab/partition',
      'POST /lab/links/node%202',
      'DELETE /lab/links/node%202',
      'POST /lab/nodes/node-3/pause',
      'POST /lab/nodes/node-3/kill',
      'POST /lab/shares',
      'POST /lab/heal',
      'POST /lab/reset',
    ];
    const url = await serve({
      'GET /lab': () => ({ body: LAB }),
      ...Object.fromEntries(names.map((name) => [name, answer(name)])),
    });
    for (const line of [
      'partition node-1 / node-2,node-3 --seconds 9',
      'slow node%202 800 --jitter 200',
      'slow node%202 0',
      'pause node-3 --seconds 5',
      'kill node-3',
      'shares node-3=30 node-2=12.5% --seconds 9',
      'heal',
      'reset',
    ]) {
      const argv = line.split(' ').map((word) => word.replace('%20', ' '));
      expect(await run(['lab', ...argv, '--url', url]), line).toMatchObject({ code: 0, err: '' });
    }
    expect(asked).toEqual([
      'POST /lab/partition {"groups":[["node-1"],["node-2","node-3"]],"seconds":9}',
      'POST /lab/links/node%202 {"delayMs":800,"jitterMs":200}',
      'DELETE /lab/links/node%202 ',
      'POST /lab/nodes/node-3/pause {"seconds":5}',
      'POST /lab/nodes/node-3/kill ',
      'POST /lab/shares {"shares":{"node-3":30,"node-2":12.5},"seconds":9}',
      'POST /lab/heal ',
      'POST /lab/reset ',
    ]);
  });

  it.each([
    ['partition node-1', 0, 'warning: node-2 has missed this change: it is busy'],
    ['mining off node-2', 1, 'node-2 cannot do this: it is busy'],
  ])('%s sends one request, and names the node that has missed it', async (words, code, message) => {
    const other = { url: await serve({}), nodeId: 'node-2' };
    const lab: LabView = { ...LAB, cluster: null, nodes: [other.url] };
    const change = vi.fn<() => { body: LabView }>(() => ({
      body: { ...lab, missed: [{ ...other, reason: 'it is busy' }] },
    }));
    const url = await serve({
      'GET /lab': () => ({ body: lab }),
      'GET /lab/nodes': () => ({ body: { nodes: [{ ...other, key: null, problem: null }] } }),
      'GET /lab/via/node-2/lab': () => ({ body: { ...lab, nodeId: 'node-2' } }),
      'POST /lab/partition': change,
      'POST /lab/mining': change,
    });
    expect(await run(['lab', ...words.split(' '), '--url', url])).toMatchObject({
      code,
      err: `minichain: ${message}\n`,
    });
    expect(change).toHaveBeenCalledOnce();
  });

  it.each([
    ['node-3', '"node-3" is not a share: write a node id and its percentage, such as node-3=30'],
    ['node-3=-5', '"node-3=-5" is not a share'],
    ['node-3=30 node-3=40', 'node-3 is given two shares: name it once'],
  ])('rejects the shares %s without requesting a change', async (words, message) => {
    const url = await serve({ 'GET /lab': () => ({ body: LAB }) });
    const { code, err } = await run(['lab', 'shares', ...words.split(' '), '--url', url]);
    expect([code, err]).toEqual([2, expect.stringContaining(message)]);
  });
});
