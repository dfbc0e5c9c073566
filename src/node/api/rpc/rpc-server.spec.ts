import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RpcClient } from '../../../../test/support/rpc-client.js';
import { USER, portOf, useRpcNodes } from '../../../../test/support/rpc-rig.js';
import { accept, genesisNode, mineOn } from '../../../../test/support/chain-builders.js';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';

const { start, client } = useRpcNodes();

describe('JSON-RPC is off', () => {
  it('unless rpc.port is set', async () => {
    const rest = await start({});
    expect([rest.node.rpc, portOf(rest)]).toEqual([undefined, NaN]);
    expect((await rest.get('/metrics')).text).not.toContain('minichain_rpc_calls_total');
  });
});

describe('the JSON-RPC server', () => {
  let rest: RestApp;
  let rpc: RpcClient;
  beforeAll(async () => {
    rest = await startRestApp(USER);
    rpc = new RpcClient(portOf(rest), 'alice:se:cret');
  });
  afterAll(() => rest.close());

  it.each(['application/json', 'text/plain', 'application/x-www-form-urlencoded', 'nonsense', undefined])(
    'accepts a body of type %s, and responds with exactly application/json',
    async (type) => {
      const { status, headers, json } = await rpc.post(
        { jsonrpc: '1.0', id: 'curltest', method: 'getblockcount', params: [] },
        { headers: type === undefined ? {} : { 'content-type': type } },
      );
      expect([status, headers['content-type'], json]).toEqual([
        200,
        'application/json',
        { result: 0, error: null, id: 'curltest' },
      ]);
    },
  );

  it.each<[string, unknown]>([
    ['absent', undefined],
    ['null', null],
    ['an empty list', []],
    ['an empty object', {}],
  ])('accepts params that are %s', async (_, params) => {
    const { status, json } = await rpc.post({ id: 1, method: 'getblockcount', params });
    expect([status, json]).toEqual([200, { result: 0, error: null, id: 1 }]);
  });

  it('accepts named params, and treats null values as omitted', async () => {
    const { hash } = rest.node.chain.genesis;
    expect((await rpc.post({ method: 'getblockhash', params: { height: 0 } })).json.result).toBe(hash);
    const named = await rpc.post({ method: 'getblockheader', params: { verbose: false, blockhash: hash } });
    expect(named.json.result).toHaveLength(160);
    expect((await rpc.call('getblockheader', hash, null)).json.result.hash).toBe(hash);
    const unknown = await rpc.post({ method: 'getblockhash', params: { heigth: 0 } });
    expect([unknown.status, unknown.json.error]).toEqual([
      500,
      { code: -8, message: 'Unknown named parameter heigth' },
    ]);
  });

  it('responds with id null to a request without an id', async () => {
    expect((await rpc.post({ method: 'getblockcount' })).json).toEqual({ result: 0, error: null, id: null });
    expect((await rpc.post({ method: 'getblockcount', id: { a: [1] } })).json.id).toEqual({ a: [1] });
  });

  it('uses JSON-RPC 2.0 only on request, with 200 for its errors and 204 for its notifications', async () => {
    const ask = (more: object) => rpc.post({ jsonrpc: '2.0', method: 'getblockcount', ...more });
    expect((await ask({ id: 7 })).text).toBe('{"jsonrpc":"2.0","result":0,"id":7}\n');
    const refused = await ask({ id: 7, method: 'nosuch' });
    expect([refused.status, refused.json]).toEqual([
      200,
      { jsonrpc: '2.0', error: { code: -32_601, message: 'Method not found' }, id: 7 },
    ]);
    const silent = await ask({});
    expect([silent.status, silent.text]).toEqual([204, '']);
    expect((await rpc.post({ jsonrpc: '1.1', method: 'getblockcount', id: 7 })).text).not.toContain('jsonrpc');
  });

  it('answers mixed batches in order, with 200 regardless of their contents', async () => {
    const { hash } = rest.node.chain.genesis;
    const { status, json } = await rpc.post([
      { method: 'getblockhash', params: [0], id: 'a' },
      { method: 'nosuch', id: 'b' },
      { jsonrpc: '2.0', method: 'getblockcount', id: 'c' },
      { jsonrpc: '2.0', method: 'getblockcount' },
      5,
    ]);
    expect(status).toBe(200);
    expect(json).toEqual([
      { result: hash, error: null, id: 'a' },
      { result: null, error: { code: -32_601, message: 'Method not found' }, id: 'b' },
      { jsonrpc: '2.0', result: 0, id: 'c' },
      { result: null, error: { code: -32_600, message: 'Invalid Request object' }, id: null },
    ]);
    expect((await rpc.post([])).text).toBe('[]');
    const silent = await rpc.post([{ jsonrpc: '2.0', method: 'getblockcount' }]);
    expect([silent.status, silent.text]).toEqual([204, '']);
  });

  it.each<[string, number, number, unknown]>([
    ['an unknown method', 404, -32_601, { method: 'getwork' }],
    ['no method', 400, -32_600, { id: 1 }],
    ['a method that is not a string', 400, -32_600, { method: 5 }],
    ['params that are a string', 400, -32_600, { method: 'getblockcount', params: 'x' }],
    ['a string', 400, -32_600, '"getblockcount"'],
    ['half a body', 500, -32_700, '{"method":'],
    ['no body', 500, -32_700, ''],
    ['too many params', 500, -1, { method: 'getblockcount', params: [1] }],
    ['too few params', 500, -1, { method: 'getblockhash', params: [] }],
    ['a height that is text', 500, -3, { method: 'getblockhash', params: ['1'] }],
    ['a height that is not a whole number', 500, -3, { method: 'getblockhash', params: [0.5] }],
    ['a height above the tip', 500, -8, { method: 'getblockhash', params: [1] }],
    ['a height below 0', 500, -8, { method: 'getblockhash', params: [-1] }],
    ['an unknown block', 500, -5, { method: 'getblockheader', params: ['ab'.repeat(32)] }],
    ['a short hash', 500, -8, { method: 'getblockheader', params: ['ab'] }],
    ['a hash that is not hex', 500, -8, { method: 'getblockheader', params: ['zz'.repeat(32)] }],
    ['verbose that is a number', 500, -3, { method: 'getblockheader', params: ['ab'.repeat(32), 1] }],
  ])('responds to %s with %i and code %i', async (_, status, code, body) => {
    const reply = await rpc.post(body);
    expect([reply.status, reply.headers['content-type']]).toEqual([status, 'application/json']);
    expect(reply.json).toMatchObject({ result: null, error: { code, message: expect.stringMatching(/./) } });
  });

  it('rejects a body that is too large or too complex, and keeps serving', async () => {
    const large = await rpc.send(`{"method":"${'x'.repeat(3_200_000)}"}`).catch((error: Error) => error);
    if (!(large instanceof Error)) expect(large.status).toBe(413);
    const complex = await rpc.send(`[${'[],'.repeat(30_000)}[]]`);
    expect([complex.status, complex.json.error.code]).toEqual([500, -32_700]);
    const deep = (depth: number): string => `{"method":"getblockcount","id":${'['.repeat(depth)}${']'.repeat(depth)}}`;
    expect((await rpc.send(deep(511))).json.result).toBe(0);
    const tooDeep = await rpc.send(deep(9_000));
    expect([tooDeep.status, tooDeep.json.error]).toEqual([
      500,
      { code: -32_700, message: expect.stringContaining('more than 512 lists and objects nested in each other') },
    ]);
    expect((await rpc.call('getblockcount')).json.result).toBe(0);
  });

  it('serves only POST /', async () => {
    const get = await rpc.send('', { method: 'GET' });
    expect([get.status, get.headers['allow']]).toEqual([405, 'POST']);
    expect((await rpc.post({ method: 'getblockcount' }, { path: '/wallet/x' })).status).toBe(404);
  });
});

describe('a fault of the node', () => {
  it('is logged and returned as an internal error, inside or outside a call', async () => {
    const rpc = await client();
    const { chain } = rpc.node;
    chain.nodeAt = () => {
      throw new Error('the disk is gone');
    };
    const answer = { code: -32_603, message: 'The node could not process the call; see its log for the cause' };
    const inCall = await rpc.call('getblockhash', 0);
    expect([inCall.status, inCall.json.error]).toEqual([500, answer]);
    Object.defineProperty(chain, 'tip', { get: () => ({ height: 1n }) });
    const outside = await rpc.call('getblockcount');
    expect([outside.status, outside.json.error]).toEqual([500, answer]);
    const faults = rpc.rest.logged.filter(({ level }) => Number(level) >= 50).map(({ msg }) => String(msg));
    expect(faults).toEqual([expect.stringContaining('the disk is gone'), expect.stringContaining('BigInt')]);
  });
});

describe('getblockheader', () => {
  it('shows the headers of active and side blocks as Bitcoin Core does', async () => {
    const rpc = await client();
    const { chain } = rpc.node;
    const root = { ...genesisNode(chain.params), id: chain.genesis.id };
    const [first, side] = [mineOn(root, ['a', 'b']), mineOn(root)];
    for (const block of [first, side]) accept(chain, block);
    accept(chain, mineOn(chain.tip));
    const header = (await rpc.call('getblockheader', first.hash.toUpperCase())).json.result;
    expect(header).toEqual({
      hash: first.hash,
      confirmations: 2,
      height: 1,
      version: 1,
      versionHex: '00000001',
      merkleroot: first.header.merkleRoot,
      time: first.header.time,
      mediantime: first.header.time,
      nonce: first.header.nonce,
      bits: '2100ffff',
      difficulty: 2 ** -32,
      chainwork: `${'0'.repeat(63)}2`,
      nTx: 3,
      previousblockhash: chain.genesis.hash,
      nextblockhash: chain.tip.hash,
    });
    const off = (await rpc.call('getblockheader', side.hash)).json.result;
    expect([off.confirmations, off.nextblockhash]).toEqual([-1, undefined]);
    expect((await rpc.call('getblockheader', chain.genesis.hash)).json.result).not.toHaveProperty('previousblockhash');
    const hex = (await rpc.call('getblockheader', first.hash, false)).json.result;
    expect(hex).toBe(first.bytes.subarray(0, 80).toString('hex'));
    expect((await rpc.call('getblockcount')).json.result).toBe(2);
  });
});

describe('a node with JSON-RPC', () => {
  it('counts connections, and calls by method with unknown methods grouped together', async () => {
    const rpc = await client();
    await rpc.post([
      { method: 'getblockcount' },
      { method: 'nosuch' },
      { method: 'other' },
      { method: 'getblockhash' },
    ]);
    const { text } = await rpc.rest.get('/metrics');
    const series = [...text.matchAll(/^minichain_rpc_calls_total\{method="(\w+)",outcome="(\w+)".*\} (\d+)$/gm)];
    expect(
      series
        .map(([, ...rest]) => rest.join(' '))
        .filter((line) => !line.endsWith(' 0'))
        .toSorted(),
    ).toEqual(['getblockcount answered 1', 'getblockhash refused 1', 'unknown refused 2']);
    expect(text).toMatch(/minichain_open_connections\{server="rpc"/);
  });
});
