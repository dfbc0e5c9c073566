import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Bans, Peers, Status } from '../../src/client/answers.js';
import { createBlock } from '../../src/consensus/block.js';
import { createCoinbase } from '../../src/consensus/coinbase.js';
import { createParams } from '../../src/consensus/params.js';
import { formatJoin } from '../../src/node/base/config/join-text.js';
import { loadConfig } from '../../src/node/base/config/load-config.js';
import { encodeTip } from '../../src/node/core/peers/protocol/wire.js';
import { entry, genesisNode, mineOn } from '../support/chain-builders.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { connectGrpcPeer } from '../support/grpc-peer.js';
import { SOLUTION, joinWith } from '../support/joined-node.js';
import { writeMembers } from '../support/members.js';
import { entriesOf, type ChainBody, type NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { needOf } from '../support/programs.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const need = needOf('python3');
const NODES = [1, 2, 3];
const SETTINGS = { BLOCKCHAIN_DIFFICULTY: '1', NETWORK_HEARTBEAT_SECONDS: '1', BLOCKCHAIN_AUTO_MINE: 'false' };

const rowsOf = ({ peers }: Peers): Peers['peers'] => peers.filter(({ id }) => id === 'ada');

function joinTextOf(address: string, env: Record<string, string> = {}): string {
  return formatJoin(address, loadConfig({ env: { MINICHAIN_BLOCKCHAIN_DIFFICULTY: '1', ...env } }));
}

describe.skipIf(need.isMissing)(`minichain assignment own-node --join${need.note}`, () => {
  const processes = useNodeProcesses(SETTINGS);

  async function startNode(nodeId: string): Promise<NodeProcess> {
    return (await processes.create(nodeId)).spawn().ready();
  }

  it('finds a cluster, mines, loses a fork, comes back, and ends when the chain changes', async () => {
    const cluster = await ClusterProcess.startTemporary({ miners: [] });
    onTestFinished(async () => void (await cluster.stop()));
    const url = ['--url', cluster.url(1)];
    const ada = joinWith(url);
    await ada.says(...NODES.map((n) => `Connected to node-${n}.`));
    const twin = joinWith(url);
    expect(await twin.child.code).toBe(2);
    expect(twin.child.output).toContain('another node is called ada');

    await cluster.post(2, '/blocks', { data: 'from a real node' });
    ada.type('typed');
    await expect.poll(() => cluster.get<Status>(3, '/status')).toHaveProperty('mempool.transactions', 2);
    ada.type('/mine');
    await ada.says('Your node mined block 1', ...NODES.map((n) => `node-${n} accepted your block 1.`));
    expect(entriesOf(await cluster.get<ChainBody>(3, '/chain'))).toContain('typed');

    await cluster.command(1, 'lab', 'partition', 'node-1', '/', 'node-2,node-3');
    await ada.says(...NODES.map((n) => `The link to node-${n} is cut. This is not a ban`));
    ada.type('lost with its block\n/mine');
    await ada.says('Your node mined block 2', 'only your node has this block');
    await cluster.mine(2, 2);
    await cluster.command(1, 'lab', 'heal');
    await ada.says('Your block 2 was undone', 'Your tip is now block 3', '| undid block 2');
    await expect.poll(async () => JSON.stringify(await cluster.get(2, '/mempool'))).toContain('lost with its block');
    for (const n of NODES) {
      const rows = async (): Promise<Peers['peers']> => rowsOf(await cluster.get<Peers>(n, '/peers'));
      await expect.poll(rows).toMatchObject([{ connected: true, score: 0 }]);
    }

    const [{ address } = { address: '' }] = rowsOf(await cluster.get<Peers>(1, '/peers'));
    expect(address).toMatch(/^127\.0\.0\.1:/);
    expect(await ada.stop()).toBe(0);
    await cluster.connected(1, 2);
    const again = joinWith(url);
    again.child.process.stdin.end();
    await again.says('Your tip is now block 3');
    await expect
      .poll(async () => rowsOf(await cluster.get<Peers>(1, '/peers')))
      .toMatchObject([{ connected: true, address }]);

    expect(await cluster.command(1, 'lab', 'new-chain')).toMatchObject({ code: 0 });
    expect(await again.child.code).toBe(1);
    expect(again.child.output).toContain('has changed to another chain');
  });

  it('gets the cheats of the lab, and a side of a split', async () => {
    const cluster = await ClusterProcess.startTemporary({ miners: [] });
    onTestFinished(async () => void (await cluster.stop()));
    const ada = joinWith(['--url', cluster.url(1)]);
    await ada.says(...NODES.map((n) => `Connected to node-${n}.`));

    const { text } = await cluster.command(3, 'lab', 'cheat', 'changed-entry', '--to', 'ada');
    expect(text).toMatch(/ada \(outside the lab\) refused it\s+rule +bad-txnmrklroot/);
    await ada.says('Your node refused a block from node-3: bad-txnmrklroot');

    await cluster.command(1, 'lab', 'partition', 'node-1,ada', '/', 'node-2,node-3');
    await ada.says('The link to node-2 is cut', 'The link to node-3 is cut', 'between these two nodes');
    ada.type('/mine');
    await ada.says('node-1 accepted your block 1.');
    expect(await cluster.get<Status>(2, '/status')).toHaveProperty('height', 0);
  });

  it('is not penalised in forks of more than 2,000 blocks, whichever side wins', async () => {
    const [anna, ben] = await Promise.all([startNode('anna'), startNode('ben')]);
    const ada = joinWith(['--peer', joinTextOf(anna.p2pAddress)]);
    await ada.says('Connected to anna.');
    const [row] = rowsOf(await anna.get<Peers>('/peers'));
    await anna.post('/peers/ada/disconnect', {});
    await ada.says('The link to anna is cut');
    ada.type('/mine 2020');
    const mine = async (node: NodeProcess, rest: number): Promise<void> => {
      for (const blocks of [1000, 1000, rest]) await node.post('/mine', { blocks });
    };
    await Promise.all([mine(anna, 10), mine(ben, 30), ada.says('Your node mined block 2,020')]);

    await anna.post('/peers/ada/connect', {});
    await expect.poll(() => anna.get<Status>('/status')).toHaveProperty('height', 2020);
    expect(rowsOf(await anna.get<Peers>('/peers'))).toMatchObject([{ connected: true, score: 0 }]);

    await ben.kill();
    await ben.spawn([{ p2pAddress: row!.address }]).ready();
    await ada.says('2,020 of your blocks, from 1 to 2,020, were undone', 'Your tip is now block 2,030');
    for (const node of [anna, ben])
      expect(rowsOf(await node.get<Peers>('/peers'))).toMatchObject([{ connected: true, score: 0 }]);
  });

  it("relays the program's verdicts, checks the untaught rules itself, and explains a ban", async () => {
    const anna = await startNode('anna');
    const ada = joinWith(['--url', anna.url]);
    await ada.says('Connected to anna.');
    const params = createParams({ network: 'minichain', difficulty: 1 });
    const genesis = genesisNode(params);
    const { session } = await connectGrpcPeer(rowsOf(await anna.get<Peers>('/peers'))[0]!.address, params, {});
    onTestFinished(() => session.close('the test has ended'));
    const verdictOn = (raw: Buffer): Promise<unknown> =>
      session.request({ $case: 'newBlock', value: { block: { raw }, tip: encodeTip(genesis) } }, 'verdict', 60_000);
    const honest = mineOn(genesis, ['honest'], { params });
    const changed = createBlock(honest.header, honest.transactions.with(1, entry('changed')));
    const longVarint = Buffer.concat([honest.bytes.subarray(0, 80), Buffer.of(0xfd, 2, 0), honest.bytes.subarray(81)]);
    const detail = expect.stringContaining('checked by the bridge');

    expect(await verdictOn(changed.bytes)).toMatchObject({ code: 'bad-txnmrklroot', detail: '' });
    expect(await verdictOn(honest.bytes.subarray(0, -1))).toMatchObject({ code: 'bad-blk-encoding', detail: '' });
    expect(await verdictOn(longVarint)).toMatchObject({ code: 'bad-blk-encoding', detail });
    const twoCoinbases = mineOn(genesis, [createCoinbase(1, 0n, 'second')], { params });
    expect(await verdictOn(twoCoinbases.bytes)).toMatchObject({ code: 'bad-cb-multiple', detail });
    const transactions = [createCoinbase(1, 0n, 'alone'), entry('valid')].map(({ bytes }) => ({ raw: bytes }));
    session.notify({ $case: 'newTransactions', value: { transactions } });
    await ada.says('Your node refused a block', 'The bridge, not your node, refused an entry');
    await expect.poll(() => anna.get<Status>('/status')).toHaveProperty('mempool.transactions', 1);
    expect(rowsOf(await anna.get<Peers>('/peers'))).toMatchObject([{ connected: true, score: 0 }]);
    await ada.stop();
    await expect.poll(() => anna.output).toMatch(/ada.*shutting down/);

    const wrong = join(temporaryDirectory(), 'wrong.py');
    const wrongHeight = 'def mine():\n    global check_repeats\n    check_repeats = lambda *_: None';
    const source = readFileSync(SOLUTION, 'utf8');
    writeFileSync(wrong, source.replace('def mine():', wrongHeight).replace('0, len(chain), next', '0, 7, next'));
    const banned = joinWith(['--url', anna.url], { command: `python3 '${wrong}'` });
    await banned.says('Connected to anna.');
    banned.type('/mine');
    await banned.says('anna refused your block 1: bad-cb-height', 'anna has banned your node', 'bans remove ada');
    expect((await anna.get<Bans>('/peers/bans')).bans).toHaveLength(1);
    await banned.stop();
    await joinWith(['--url', anna.url]).says('Connected to anna.');
  });

  it('says why it cannot join a network, or why the program has stopped', async () => {
    const list = writeMembers(temporaryDirectory(), ['anna']);
    const member = await processes.createMember('anna', list, { NETWORK_NAME: 'log' });
    const plain = await startNode('ben');
    await member.spawn().ready();
    const elsewhere = (env: Record<string, string>): string[] => ['--peer', joinTextOf(plain.p2pAddress, env)];
    const flood = JSON.stringify(Array.from({ length: 200 }, (_, i) => ({ peer: 'user', id: i + 1, get_peers: {} })));
    const cases: readonly (readonly [options: string[], text: string, command?: string])[] = [
      [['--url', member.url], 'this network has members'],
      [['--peer', joinTextOf(member.p2pAddress, { MINICHAIN_NETWORK_NAME: 'log' })], 'this network has members'],
      [elsewhere({ MINICHAIN_COINS_ENABLED: 'true' }), 'this network has coins'],
      [elsewhere({ MINICHAIN_BLOCKCHAIN_MAX_BLOCK_BYTES: '100000' }), 'limit on the size of blocks'],
      [['--peer', plain.p2pAddress], 'has other rules'],
      [['--url', plain.url], 'Expected: a JSON list on one line', 'read line; echo hello; read line'],
      [
        ['--url', plain.url],
        'Expected: at most 10,000 messages that wait',
        `while read line; do echo '${flood}'; done`,
      ],
      [['--url', plain.url], 'give the right command with --join', 'python3 missing.py'],
    ];
    for (const [options, text, command] of cases) {
      const { child } = joinWith(options, command === undefined ? {} : { command });
      expect({ code: await child.code, output: child.output }).toEqual({
        code: 1,
        output: expect.stringContaining(text),
      });
    }
  });
});
