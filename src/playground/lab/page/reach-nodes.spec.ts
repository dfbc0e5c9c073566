import { afterEach, describe, expect, it, vi } from 'vitest';
import type { LabView } from '../../../client/answers.js';

// The tests set the state of each link themselves.
vi.mock('../../../page/model/node-feed.js', () => ({
  feeds: new Map(),
  NodeFeed: class {
    open(): void {}
    close(): void {}
  },
}));
vi.mock('../../../page/model/parts.js', () => ({ keepParts: () => undefined }));
vi.mock('../../../page/streams/streams.js', () => ({ streamOf: () => undefined }));

const [ONE, TWO] = ['http://localhost:8091', 'http://localhost:8092'] as const;
const FORWARDED = `${ONE}/lab/via/node-2`;

afterEach(() => void vi.unstubAllGlobals());

/** Opens the page of node-1, in a lab of two nodes with these addresses. */
async function openPage(addresses: Pick<LabView, 'nodes' | 'publicUrls'>) {
  vi.resetModules();
  const { reachNodes, nodeUrls } = await import('./reach-nodes.js');
  const { change, setServingUrl, states } = await import('../../../page/model/node-states.js');
  const lab = { nodeId: 'node-1', cluster: null, ...addresses } as LabView;
  const world = {
    /** The key of the node that the browser finds at node-2's address, if any. */
    keyAtTwo: undefined as string | undefined,
    /** Why node-1 does not reach node-2. */
    problem: null as string | null,
    isOneUp: true,
  };
  vi.stubGlobal('fetch', async (url: string): Promise<Response> => {
    if (url === `${TWO}/status` && world.keyAtTwo) return Response.json({ nodeId: 'node-2', key: world.keyAtTwo });
    if (url !== `${ONE}/lab/nodes` || !world.isOneUp) throw new TypeError('Failed to fetch');
    const one = { url: lab.nodes[0], nodeId: 'node-1', key: 'one', problem: null };
    return Response.json({ nodes: [one, { url: lab.nodes[1], nodeId: 'node-2', key: 'two', problem: world.problem }] });
  });
  setServingUrl(ONE);
  change(ONE, { nodeId: 'node-1', link: 'live' });
  const look = async (): Promise<{ url: string | undefined; looksAgain: boolean }> => {
    const { againMs } = await reachNodes(lab);
    const url = nodeUrls.value.get('node-2');
    expect([...states.value.keys()]).toEqual([ONE, url]);
    return { url, looksAgain: againMs !== undefined };
  };
  return { world, look, lose: (url: string): void => change(url, { link: 'down' }) };
}

describe.each([
  ['on one computer', { nodes: [ONE, TWO] }],
  ['under Compose', { nodes: ['http://node1:8091', 'http://node2:8091'], publicUrls: [ONE, TWO] }],
])('the way to a node %s', (_, addresses) => {
  it('leads to its own address once that responds', async () => {
    const { world, look } = await openPage(addresses);
    expect(await look()).toEqual({ url: FORWARDED, looksAgain: true });
    world.keyAtTwo = 'a stranger';
    expect(await look()).toEqual({ url: FORWARDED, looksAgain: true });
    world.keyAtTwo = 'two';
    expect(await look()).toEqual({ url: TWO, looksAgain: false });
  });

  it('leads to its own address even after the home node has gone down', async () => {
    const { world, look, lose } = await openPage(addresses);
    await look();
    world.isOneUp = false;
    lose(ONE);
    world.keyAtTwo = 'two';
    expect(await look()).toEqual({ url: TWO, looksAgain: false });
  });

  it('leads through the home node once only that reaches it', async () => {
    const { world, look, lose } = await openPage(addresses);
    world.keyAtTwo = 'two';
    await look();
    lose(TWO);
    expect(await look(), 'only the stream broke').toEqual({ url: TWO, looksAgain: true });
    world.keyAtTwo = undefined;
    world.problem = 'it does not respond';
    expect(await look(), 'the node is down').toEqual({ url: TWO, looksAgain: true });
    world.problem = null;
    expect(await look()).toEqual({ url: FORWARDED, looksAgain: true });
  });
});

it('stops looking if the browser knows no other address', async () => {
  const { look } = await openPage({ nodes: ['http://node1:8091', 'http://node2:8091'] });
  expect(await look()).toEqual({ url: FORWARDED, looksAgain: false });
});
