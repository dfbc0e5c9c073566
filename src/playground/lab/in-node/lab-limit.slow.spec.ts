import { describe, expect, it, onTestFinished } from 'vitest';
import { accept, mineOn } from '../../../../test/support/chain-builders.js';
import { writeMembers } from '../../../../test/support/members.js';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../simulation/virtual-clock.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { systemClock } from '../../../node/base/common/time/clock.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import { ClusterPort, type ToNode } from './cluster-port.js';

const LAB = { MINICHAIN_LAB_ENABLED: 'true' };
const REASON = 'it has 3 entries, and this node allows 2';

async function start(...[env, overrides]: Parameters<typeof startRestApp>): Promise<RestApp> {
  const rest = await startRestApp({ ...LAB, ...env }, overrides);
  onTestFinished(() => rest.close());
  return rest;
}

const chainOf = (rest: RestApp): ChainService => rest.node.app.get(ChainService);

/** Gives the node a block with this many entries, as a peer would. */
function receive(rest: RestApp, entries: number, parent = chainOf(rest).tip): BlockNode {
  const chain = chainOf(rest);
  const block = mineOn(parent, Array<string>(entries).fill('text'), { params: chain.params });
  accept(chain, block);
  return chain.node(block.hash)!;
}

describe('POST /lab/limit', () => {
  it('makes the node refuse larger blocks from its next one on, and say so without raising a problem', async () => {
    const rest = await start();
    receive(rest, 3);
    const { problems } = (await rest.get('/status')).json;
    const { json } = await rest.post('/lab/limit', { max: 2 });
    expect(json.limit).toEqual({ max: 2, fromHeight: 2, breakAway: false });
    expect(json).not.toHaveProperty('breaches');
    const big = receive(rest, 3);
    receive(rest, 0, big);
    const refusedBranch = { hash: big.hash, height: 2, reason: REASON };
    expect((await rest.get('/status')).json).toMatchObject({ height: 1, refusedBranch, problems });
    expect((await rest.get('/lab')).json.breaches).toEqual([{ ...refusedBranch, rule: 'limit', count: 3, max: 2 }]);
    expect(rest.health.reasons()).toEqual([]);
    expect(rest.logged.map(({ msg }) => msg).filter((text) => String(text).startsWith('Refused'))).toEqual([
      `Refused block 2 and all blocks on top of it: ${REASON}`,
    ]);
  });

  it.each([
    ['`max: null`', (rest: RestApp) => rest.post('/lab/limit', { max: null })],
    ['a reset', (rest: RestApp) => rest.post('/lab/reset')],
    ['its lease', (_: RestApp, clock: VirtualClock) => clock.advance(25_000)],
  ])('ends with %s, and the node takes the refused branch at once', async (_, end) => {
    const clock = new VirtualClock();
    const rest = await start({}, { clock });
    await rest.post('/lab/limit', { max: 2, lease: 'a' });
    const big = receive(rest, 3);
    expect(chainOf(rest).tip.height).toBe(0);
    await end(rest, clock);
    expect(chainOf(rest).tip).toBe(big);
    expect((await rest.get('/status')).json).not.toHaveProperty('refusedBranch');
    expect((await rest.get('/lab')).json).not.toHaveProperty('limit');
  });

  it.each([
    ['with', LAB],
    ['without', {}],
  ])('ends with a restart %s the lab, and the node takes the refused branch', async (_, lab) => {
    const disk = { MINICHAIN_NODE_DATA_DIR: temporaryDirectory() };
    const strict = await startRestApp({ ...LAB, ...disk });
    await strict.post('/lab/limit', { max: 2 });
    const big = receive(strict, 3);
    await strict.close();
    const restarted = await startRestApp({ ...lab, ...disk });
    onTestFinished(() => restarted.close());
    expect(chainOf(restarted).tip.hash).toBe(big.hash);
  });

  it('with `breakAway` demands one large block, and keeps the former limit below it', async () => {
    const rest = await start();
    const chain = chainOf(rest);
    await rest.post('/lab/limit', { max: 2 });
    const early = receive(rest, 3);
    receive(rest, 3, early);
    const shared = receive(rest, 2);
    await rest.post('/lab/limit', { max: 2, breakAway: true });
    const small = receive(rest, 2);
    expect(chain.tip).toBe(shared);
    expect((await rest.get('/lab')).json.breaches).toMatchObject([
      { hash: early.hash, rule: 'limit' },
      { hash: small.hash, rule: 'break-away', max: 2, reason: 'it has 2 entries, and this node demands more than 2' },
    ]);
    for (const entries of [3, 0, 9]) receive(rest, entries);
    expect(chain.tip.height).toBe(4);
  });

  it('refuses to undo more blocks than max_reorg_depth allows', async () => {
    const rest = await start({ MINICHAIN_BLOCKCHAIN_MAX_REORG_DEPTH: '1' });
    for (const entries of [3, 3]) receive(rest, entries);
    const { json } = await rest.post('/lab/limit', { max: 2, fromHeight: 1 });
    expect([json.status, json.code, chainOf(rest).tip.height]).toEqual([409, 'reorg-too-deep', 2]);
    await rest.post('/lab/limit', { max: 2, fromHeight: 2 });
    expect(chainOf(rest).tip.height).toBe(1);
  });

  it('refuses a malformed request', async () => {
    const rest = await start();
    for (const body of [{}, { max: 0 }, { max: '2' }, { max: 2, fromHeight: 0 }, { max: 2, breakAway: 'yes' }]) {
      expect((await rest.post('/lab/limit', body)).json).toMatchObject({ status: 400, code: 'invalid-request' });
    }
  });

  it('is refused with members', async () => {
    const list = writeMembers(temporaryDirectory(), ['acme']);
    const rest = await start({ MINICHAIN_NETWORK_NAME: 'members', MINICHAIN_MEMBERS_LIST: list });
    expect((await rest.post('/lab/limit', { max: 2 })).json).toMatchObject({ status: 409, code: 'has-members' });
  });

  it('is refused by the host of a class, and by the other nodes of its cluster', async () => {
    const host = await start({ MINICHAIN_CLASS_PORT: '0', MINICHAIN_CLASS_HOST: '127.0.0.1' });
    const empty = {
      settings: [],
      areGuestsMining: false,
      nodes: [],
      addresses: [],
      stoppedIds: [],
      chains: [],
      canAdd: false,
    };
    const welcome: ToNode = { lab: 'state', id: 1, state: { ...empty, hasClass: true }, cause: { kind: 'hello' } };
    const parent = { connected: true, on: (_: string, hear: (message: ToNode) => void) => hear(welcome) };
    const other = await start({}, { cluster: new ClusterPort(parent, systemClock) });
    for (const rest of [host, other]) {
      expect((await rest.post('/lab/limit', { max: 2 })).json).toMatchObject({ status: 409, code: 'has-class' });
    }
  });
});
