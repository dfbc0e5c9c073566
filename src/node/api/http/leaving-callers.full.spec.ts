import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { request } from 'node:http';
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { accept, genesisNode, mineChain } from '../../../../test/support/chain-builders.js';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { waitFor } from '../../../../test/support/wait.js';
import { ProofQueries } from '../../work-proofs/proof-queries.js';

const BLOCKS = 400;
/** The node's work is considered finished after this many event-loop iterations in which it reads no block. */
const QUIET_TURNS = 50;
const AUTHOR = `SHA256:${'A'.repeat(43)}`;

let rest: RestApp;
let rpcPort: number;
/** Number of blocks read so far. */
let steps: number;

beforeEach(async () => {
  rest = await startRestApp({
    MINICHAIN_RPC_PORT: '0',
    MINICHAIN_RPC_USER: 'alice',
    MINICHAIN_RPC_PASSWORD: 'secret',
  });
  const line = rest.logged.map(({ msg }) => String(msg)).find((text) => text.startsWith('JSON-RPC listens on'));
  rpcPort = Number(line!.split(':').at(-1));
  const { chain } = rest.node;
  const root = { ...genesisNode(chain.params), id: chain.genesis.id };
  for (const block of mineChain(root, BLOCKS).blocks) accept(chain, block);
  steps = 0;
  const read = chain.blocks.bytesOf.bind(chain.blocks);
  vi.spyOn(chain.blocks, 'bytesOf').mockImplementation((hash) => {
    steps += 1;
    // Take as long as reading a full block.
    const endMs = performance.now() + 1;
    while (performance.now() < endMs);
    return read(hash);
  });
});

afterEach(() => rest.close());

/** Waits until the node has stopped reading blocks, and resolves with the number of blocks read. */
async function allSteps(): Promise<number> {
  for (let [seen, quiet] = [steps, 0]; quiet < QUIET_TURNS; quiet++) {
    await nextTurn();
    if (steps !== seen) [seen, quiet] = [steps, 0];
  }
  return steps;
}

describe('work for a caller that has disconnected', () => {
  const batch = (): string =>
    JSON.stringify(
      Array.from({ length: BLOCKS }, (_, id) => ({
        id,
        method: 'getblockheader',
        params: [rest.node.chain.nodeAt(id)!.hash],
      })),
    );

  it.each([
    ['a search by author', `/transactions?author=${AUTHOR}`],
    ['a page of the chain', '/chain?limit=1000'],
    ['a batch of JSON-RPC', undefined],
  ])('stops for %s', async (_, path) => {
    const outgoing =
      path === undefined
        ? request({ port: rpcPort, host: '127.0.0.1', method: 'POST', auth: 'alice:secret', agent: false })
        : request({ port: rest.port, host: '127.0.0.1', path, agent: false });
    outgoing.on('error', () => {}).end(path === undefined ? batch() : undefined);
    await waitFor('the work has begun', () => steps > 0);
    outgoing.destroy();
    expect(await allSteps()).toBeLessThan(BLOCKS);
  });

  it.each([`/transactions?author=${AUTHOR}`, '/chain?limit=1000'])('is not started for HEAD %s', async (path) => {
    expect((await rest.fetch(path, { method: 'HEAD' })).status).toBe(200);
    expect(await allSteps()).toBe(0);
  });
});

it('logs no error if the connection is lost just before a streamed response', async () => {
  const { id } = (await rest.post('/blocks', { data: 'proven' })).json;
  await rest.post('/mine', { blocks: 1 });
  let socket: Socket | undefined;
  const noteSocket = (message: unknown): void => void ({ socket } = message as { socket: Socket });
  subscribe('http.server.request.start', noteSocket);
  onTestFinished(() => void unsubscribe('http.server.request.start', noteSocket));
  const queries = rest.node.app.get(ProofQueries);
  const prove = queries.json.bind(queries);
  vi.spyOn(queries, 'json').mockImplementation((...args) => prove(...args).finally(() => socket?.destroy()));
  await expect(rest.fetch(`/transactions/${id}/proof`)).rejects.toThrow('fetch failed');
  await allSteps();
  expect(rest.logged.filter(({ level }) => Number(level) >= 50)).toEqual([]);
});

describe('a caller that stays connected', () => {
  it('receives the whole response even if others disconnect', async () => {
    const leaving = Array.from({ length: 40 }, () =>
      request({ port: rest.port, path: '/chain?limit=50', agent: false }),
    );
    for (const each of leaving) each.on('error', () => {}).end();
    const answer = rest.get('/chain?limit=20');
    await waitFor('the work has begun', () => steps > 0);
    for (const each of leaving) each.destroy();
    expect((await answer).json.blocks).toHaveLength(20);
  });
});
