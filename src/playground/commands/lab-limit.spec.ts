import { describe, expect, it } from 'vitest';
import { HASH, run, serve, STATUS } from '../../../test/support/cli-rig.js';
import type { LabView } from '../../client/answers.js';
import type { Limit } from '../lab/plan-limit.js';

type Kind = 'current' | 'member' | 'ended';

/** Serves a cluster in which node-n has height n. */
async function labOf(...kinds: readonly Kind[]) {
  const urls: string[] = [];
  const states = kinds.map((): Partial<LabView> => ({}));
  for (const [i, kind] of kinds.entries()) {
    const view = (): { body: LabView } => ({
      body: {
        nodeId: `node-${i + 1}`,
        mining: { mode: 'entries', hashRate: 0, share: null },
        links: [],
        groups: null,
        groupsEndInSeconds: null,
        nodes: urls,
        cluster: {
          nodes: urls.map((url, j) => ({
            nodeId: `node-${j + 1}`,
            url,
            state: kinds[j] === 'ended' ? 'ended' : 'running',
          })),
        },
        chains: null,
        ...states[i],
      },
    });
    const change = (body: string) => {
      if (kind === 'member') return { status: 409, body: { code: 'has-members', detail: 'votes choose the chain' } };
      const limit = JSON.parse(body) as Limit | { max: null };
      states[i] = limit.max === null ? {} : { limit };
      return view();
    };
    const status = () => ({ body: { ...STATUS, height: i + 1 } });
    urls.push(await serve({ 'GET /lab': view, 'GET /status': status, 'POST /lab/limit': change }));
  }
  const lab = (line: string) => run(['lab', ...line.split(' '), '--url', urls[0]!]);
  return { lab, states, urls };
}

const LIMIT = { max: 2, fromHeight: 4, breakAway: false };

describe('lab limit', () => {
  it('gives the chosen nodes one height, and lifts the limit of some or all', async () => {
    const { lab, states } = await labOf('current', 'current', 'current');
    expect((await lab('limit 2 --on node-1,node-2')).out).toBe(
      'node-1, node-2: at most 2 entries or payments in a block, from block 4\nnode-3: no limit\n',
    );
    expect(JSON.parse((await lab('limit off --on node-2 --json')).out)).toMatchObject({
      limit: LIMIT,
      others: [{}, {}],
    });
    expect(states).toEqual([{ limit: LIMIT }, {}, {}]);
    expect((await lab('limit off')).out).toBe('node-1, node-2, node-3: no limit\n');
  });

  it('names the step that a break-away lacks', async () => {
    const { lab, states, urls } = await labOf('current', 'current', 'current');
    const { code, err } = await lab('limit 2 --break-away --on node-3');
    expect([code, states]).toEqual([1, [{}, {}, {}]]);
    expect(err).toContain(`\n  minichain lab limit 2 --on node-1,node-2 --url ${urls[0]}\n`);
  });

  it.each([
    ['limit 2 --on node-1,node-9', 1, 'there is no node "node-9"'],
    ['limit 2 --on node-1,node-2', 3, 'node-2 cannot do this: it has ended. No node was changed'],
    ['limit 2 --break-away --on node-1', 1, 'no running node is left to break away from'],
    ['limit 2 --break-away', 2, '--break-away needs a limit and the nodes'],
    ['limit off --break-away --on node-1', 2, '--break-away needs a limit and the nodes'],
    ['limit 2 --on ,', 2, 'It must name nodes'],
    ['limit 0', 2, ', or off'],
  ])('%s changes nothing', async (line, code, message) => {
    const { lab, states } = await labOf('current', 'ended');
    expect(await lab(line)).toMatchObject({ code, out: '', err: expect.stringContaining(message) });
    expect(states).toEqual([{}, {}]);
  });

  it.each<[readonly Kind[], string]>([
    [['current', 'member'], 'node-2 cannot do this: votes choose the chain\nThe change was made on node-1\n'],
    [['member', 'member'], 'node-1, node-2 cannot do this: votes choose the chain\nNo node was changed\n'],
  ])('says which of %j were changed', async (kinds, message) => {
    const { lab } = await labOf(...kinds);
    expect(await lab('limit 2')).toMatchObject({ code: 1, err: `minichain: ${message}` });
  });

  it('lab status shows own rules and the newest refusal as text', async () => {
    const { lab, states } = await labOf('current', 'current');
    const breach = { hash: HASH, height: 5, rule: 'own', count: 1, reason: 'spam\u0007' } as const;
    states[1] = { ownRule: { name: 'no spam', fromHeight: 3 }, breaches: [{ ...breach, height: 4 }, breach] };
    expect((await lab('status')).out).toContain(
      'node-2: own rule "no spam", from block 3\n  refused: block 5 and all on top of it (spam\\u{7}), and 1 other branch\n',
    );
  });
});
