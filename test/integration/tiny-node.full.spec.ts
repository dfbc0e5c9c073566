import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { PLAIN_CHEATS } from '../../src/client/lab/lab-limits.js';
import { createBlock, type Block } from '../../src/consensus/block.js';
import type { BlockNode } from '../../src/consensus/block-tree.js';
import { createCoinbase } from '../../src/consensus/coinbase.js';
import { encodeDataTransaction } from '../../src/consensus/data-transaction.js';
import { hash256 } from '../../src/consensus/hash.js';
import { hashHeader, type BlockHeader } from '../../src/consensus/header.js';
import { createParams, type ConsensusParams } from '../../src/consensus/params.js';
import { encodeSignedTransaction } from '../../src/consensus/signed-entry.js';
import { bitsOfDifficulty, isHashBelowTarget } from '../../src/consensus/target.js';
import type { Transaction } from '../../src/consensus/transaction.js';
import type { ChainService } from '../../src/node/core/chain/chain.service.js';
import { encodeTip } from '../../src/node/core/peers/protocol/wire.js';
import { makeBadBlock } from '../../src/playground/cheats/in-node/bad-blocks.js';
import type { CheatKind } from '../../src/playground/cheats/in-node/cheat-schemas.js';
import { entry, genesisNode, mineOn, mineTransactions, nodeOf } from '../support/chain-builders.js';
import { startChild } from '../support/child.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { freePort } from '../support/free-port.js';
import { connectGrpcPeer, type GrpcPeer } from '../support/grpc-peer.js';
import { entriesOf, type ChainBody, type NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { malleated, signedEntry } from '../support/signing.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';

const FOLDER = 'examples/tiny-node';
const TIMEOUT_MS = 60_000;

interface Tiny {
  type(line: string): void;
  /** Waits for a text that follows the one that the previous call found. */
  says(text: string): Promise<void>;
}

function startTiny(args: readonly string[], folder = FOLDER): Tiny {
  const child = startChild(process.execPath, [join(folder, 'tiny-node.ts'), ...args]);
  let position = 0;
  return {
    type: (line) => void child.process.stdin.write(`${line}\n`),
    async says(text) {
      await waitFor(`the tiny node says "${text}"`, () => {
        if (child.output.includes(text, position)) return true;
        throw new Error(child.output.slice(-2000));
      });
      position = child.output.indexOf(text, position) + text.length;
    },
  };
}

async function startListening(args: readonly string[]): Promise<{ tiny: Tiny; p2pAddress: string }> {
  const port = await freePort();
  const tiny = startTiny([...args, '--port', String(port)]);
  await tiny.says('Listening');
  return { tiny, p2pAddress: `127.0.0.1:${port}` };
}

async function connect(address: string, params: ConsensusParams): Promise<GrpcPeer> {
  const peer = await connectGrpcPeer(address, params, {
    newBlock: () => ({ $case: 'verdict', value: { result: 2, code: '', detail: '' } }),
  });
  onTestFinished(() => peer.session.close('the test has ended'));
  return peer;
}

/** Returns the code of the broken rule, or the result's number if there is none. */
async function verdictOf({ session }: GrpcPeer, raw: Buffer, params: ConsensusParams): Promise<string | number> {
  const value = { block: { raw }, tip: encodeTip(genesisNode(params)) };
  const { code, result } = await session.request({ $case: 'newBlock', value }, 'verdict', TIMEOUT_MS);
  return code || result;
}

async function expectNoPenalty(node: Pick<NodeProcess, 'url'>): Promise<void> {
  const metrics = await (await fetch(`${node.url}/metrics`)).text();
  expect(metrics).toContain('# TYPE minichain_peer_misbehaviour_total');
  expect(metrics.match(/^minichain_peer_misbehaviour_total.* [1-9]\d*$/gm)).toBeNull();
}

it('imports nothing from src', () => {
  const sources = ['tiny-node.ts', 'plumbing.ts'].map((file) => readFileSync(join(FOLDER, file), 'utf8')).join('');
  const local = [...sources.matchAll(/from '(?!node:|@grpc\/)(.*)'/g)].map(([, path]) => path);
  expect(new Set(local)).toEqual(new Set(['./plumbing.ts']));
});

describe('beside a cluster', () => {
  let cluster: ClusterProcess;
  const run = async (...args: string[]): Promise<string> => {
    const { code, text } = await cluster.command(1, ...args);
    expect([code, text]).toEqual([0, expect.any(String)]);
    return text;
  };
  const lab = async (path: string, body?: object): Promise<void> => {
    expect((await cluster.post(1, `/lab/${path}`, body)).ok).toBe(true);
  };
  const chainOf3 = (): Promise<ChainBody> => cluster.get<ChainBody>(3, '/chain?limit=1000');
  const reachesNode3 = (text: string): Promise<boolean> =>
    waitFor(`node-3 has "${text}" in its chain`, async () => entriesOf(await chainOf3()).includes(text));

  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary();
  });
  afterAll(() => cluster.stop());

  it('joins late, mines, and wins and loses a fork', async () => {
    await cluster.mine(1, 3);
    const tiny = startTiny(['--peer', cluster.p2pAddress(1), '--difficulty', '2']);
    await tiny.says('The tip is now block 3 ');
    tiny.type('typed \u001b[2J\u202e');
    await reachesNode3('typed \u001b[2J\u202e');
    await tiny.says('"typed ?[2J?"');

    // Nodes that mine by themselves would race for each entry, and make the branches' lengths a matter of luck.
    await run('lab', 'mining', 'off');
    await cluster.agree(await cluster.mine(1, 2), 2, 3);
    const height = (await chainOf3()).length - 1;
    const tipAt = (at: number): string => `The tip is now block ${at} `;
    await tiny.says(tipAt(height));

    await run('lab', 'cut', 'tiny');
    await tiny.says('Lost the connection to node-1.');
    tiny.type('on the winning branch');
    tiny.type('/mine 2');
    await tiny.says(tipAt(height + 2));
    await cluster.mine(1, 1);
    await lab('heal');
    await reachesNode3('on the winning branch');

    await run('lab', 'cut', 'tiny');
    await tiny.says('Lost the connection to node-1.');
    tiny.type('on the losing branch');
    tiny.type('/mine');
    await tiny.says(tipAt(height + 3));
    await cluster.mine(1, 2);
    await lab('heal');
    await tiny.says(`Another branch wins. Undid 1 block after block ${height + 2}.`);
    await tiny.says(tipAt(height + 4));
    expect(entriesOf(await chainOf3())).not.toContain('on the losing branch');
    tiny.type('/mine');
    await reachesNode3('on the losing branch');
    await expectNoPenalty({ url: cluster.url(1) });
  });

  it("has its messages in the lab's records", async () => {
    const tiny = startTiny(['--peer', cluster.p2pAddress(2), '--difficulty', '2', '--name', 'ada']);
    await tiny.says('The tip is now');
    const lines = (await run('lab', 'messages', '--node', 'ada', '--json')).trimEnd().split('\n');
    const ends = lines.map((line) => JSON.parse(line) as { from: string; to: string });
    expect(new Set(ends.map(({ from, to }) => `${from} to ${to}`))).toEqual(
      new Set(['ada to node-2', 'node-2 to ada']),
    );
    expect(await cluster.command(1, 'lab', 'messages', '--node', 'eve')).toEqual({
      code: 1,
      text: expect.stringContaining('there is no node "eve" in the lab (node-1, node-2, node-3)'),
    });
  });

  it('says what to do if the network has other rules', async () => {
    const tiny = startTiny(['--peer', cluster.p2pAddress(1)]);
    await tiny.says('has other rules');
    await tiny.says('--difficulty');
  });
});

describe('beside one real node', () => {
  const params = createParams({ network: 'minichain', difficulty: 1, retargetInterval: 50, targetSpacingSeconds: 8 });
  const RULES = ['--difficulty', '1', '--retarget-interval', '50', '--target-spacing', '8'];
  const processes = useNodeProcesses({
    BLOCKCHAIN_DIFFICULTY: '1',
    BLOCKCHAIN_RETARGET_INTERVAL: '50',
    BLOCKCHAIN_TARGET_SPACING_SECONDS: '8',
    BLOCKCHAIN_AUTO_MINE: 'false',
  });
  const genesis = genesisNode(params);
  const [ACCEPTED, DUPLICATE, ORPHAN] = [1, 2, 3];

  /** Its intervals are too fast and too slow by turns, some by more than a retarget may correct. */
  function longChain(length: number): Block[] {
    const gapsSeconds = [1, 11, 7, 60];
    const blocks: Block[] = [];
    for (let tip: BlockNode = genesis; blocks.length < length;) {
      const time = tip.time + gapsSeconds[Math.floor((tip.height + 1) / 50) % gapsSeconds.length]!;
      // The large blocks need several messages.
      const texts = tip.height < 4 ? Array.from({ length: 60 }, () => 'x'.repeat(16_384)) : ['small'];
      const block = mineOn(tip, texts, { params, time });
      blocks.push(block);
      tip = nodeOf(block, tip);
    }
    return blocks;
  }

  it("is a late node's only source of 3,000 blocks and many entries, fetches the blocks back, and is banned only if changed", async () => {
    const blocks = longChain(3000);
    expect(new Set(blocks.map(({ header }) => header.bits)).size).toBeGreaterThan(2);
    const source = await startListening(RULES);
    const feeder = await connect(source.p2pAddress, params);
    const verdicts = await Promise.all(blocks.map(({ bytes }) => verdictOf(feeder, bytes, params)));
    expect(new Set(verdicts)).toEqual(new Set([ACCEPTED]));
    const post = (): void => {
      const texts = Array.from({ length: 2200 }, (_, n) => (n < 140 ? 'x'.repeat(16_384) : 'small'));
      const transactions = texts.map((text) => ({ raw: entry(text).bytes }));
      feeder.session.notify({ $case: 'newTransactions', value: { transactions } });
    };
    post();
    await source.tiny.says('2200 entries from test-peer');

    const real = await (await processes.create('real')).spawn([source]).ready();
    const hasAll = (tip: string | undefined, pending: number): Promise<boolean> =>
      waitFor(`the real node has ${pending} pending entries`, async () => {
        const status = await real.get<{ tip: string }>('/status');
        return status.tip === tip && (await real.get<{ transactions: number }>('/mempool')).transactions === pending;
      });
    await hasAll(blocks.at(-1)?.hash, 2200);
    // These reach it by gossip, and exceed both limits of one message.
    post();
    await hasAll(blocks.at(-1)?.hash, 4400);

    const late = startTiny([...RULES, '--peer', real.p2pAddress, '--name', 'late']);
    await late.says('The tip is now block 3000 ');
    source.tiny.type('relayed by the real node');
    await late.says('An entry from real waits for a block: "relayed by the real node"');
    late.type('/mine');
    await source.tiny.says('The tip is now block 3001 ');
    await expectNoPenalty(real);

    const greedy = startTiny([...RULES, '--peer', real.p2pAddress], changedCopy('REQUESTED = 512', 'REQUESTED = 513'));
    await greedy.says('Reason: banned');
    await greedy.says('oversized-message');
    await greedy.says('minichain bans remove tiny');
  });

  /** Returns a folder with a tiny node in whose source one text is replaced. */
  function changedCopy(text: string, replacement: string): string {
    const root = temporaryDirectory();
    const folder = join(root, FOLDER);
    cpSync(FOLDER, folder, { recursive: true });
    for (const name of ['node_modules', 'proto', 'package.json']) symlinkSync(resolve(name), join(root, name));
    const file = join(folder, 'tiny-node.ts');
    writeFileSync(file, readFileSync(file, 'utf8').replace(text, replacement));
    return folder;
  }

  async function mine(header: BlockHeader): Promise<number> {
    for (let nonce = 0; ; nonce++) if (isHashBelowTarget(hashHeader({ ...header, nonce }), header.bits)) return nonce;
  }

  /** Returns blocks in the order in which to send them, each with the verdict that it deserves. */
  function casesOfEachRule(): [string | number, Buffer][] {
    const signed = signedEntry('signed', genesis.hash);
    const good = mineOn(genesis, ['plain', signed], { params });
    const parent = nodeOf(good, genesis);
    const blockOf = (...entries: (string | Transaction)[]): Buffer => mineOn(parent, entries, { params }).bytes;
    const asIs = (bytes: Buffer): Transaction => ({ ...signed, bytes, id: hash256(bytes) });
    const changed = ({ bytes }: Transaction, at: number, value: number): Transaction =>
      asIs(Buffer.from(bytes).fill(value, at, at + 1));
    const salted = (text: string, saltBytes: number): Transaction =>
      encodeDataTransaction(text, 0, Buffer.alloc(saltBytes));
    const withKey = (hex: string): Buffer =>
      blockOf(encodeSignedTransaction('signed', { ...signed, publicKey: Buffer.from(hex, 'hex') }));
    const withSignature = (signature: Buffer): Buffer =>
      blockOf(encodeSignedTransaction('signed', { ...signed, signature }));
    const coinbase = createCoinbase(2, 0n, 'miner');
    const honest = mineOn(parent, ['a', 'b'], { params });
    const header = honest.bytes.subarray(0, 80);
    const wrongHeight = mineOn(parent, [], { params, coinbaseHeight: 7 });
    const unsent = mineOn(parent, [], { params });
    const twice = entry('twice');
    return [
      [ACCEPTED, good.bytes],
      [DUPLICATE, good.bytes],
      [ORPHAN, mineOn(nodeOf(unsent, parent), [], { params }).bytes],
      ['bad-header-encoding', header.subarray(1)],
      ['high-hash', createBlock({ ...honest.header, bits: params.limitBits | 0x80_0000 }, honest.transactions).bytes],
      ['bad-diffbits', mineOn(parent, [], { bits: bitsOfDifficulty(2) }).bytes],
      ['time-too-old', mineOn(parent, [], { params, time: parent.time }).bytes],
      ['bad-blk-encoding', Buffer.concat([honest.bytes, Buffer.of(0)])],
      ['bad-blk-encoding', Buffer.concat([header, Buffer.of(0xfd, 3, 0), honest.bytes.subarray(81)])],
      ['bad-blk-count', Buffer.concat([header, Buffer.of(0xfd, 0x11, 0x27)])],
      ['bad-txns-duplicate', createBlock(honest.header, [...honest.transactions, honest.transactions[2]!]).bytes],
      // The forged bodies above must not have spoiled their header.
      [ACCEPTED, honest.bytes],
      ['bad-txn-64-bytes', blockOf(salted('x'.repeat(37), 16))],
      ['bad-blk-length', blockOf(...Array.from({ length: 64 }, () => 'x'.repeat(16_384)))],
      ['bad-cb-missing', mineTransactions(parent, [entry('first')], { params }).bytes],
      ['bad-cb-multiple', blockOf(coinbase)],
      ['txn-already-in-chain', blockOf(twice, twice)],
      ['txn-already-in-chain', blockOf(signed)],
      ['bad-txn-kind', blockOf(changed(twice, 0, 3))],
      ['bad-txn-timestamp', blockOf(changed(twice, 8, 1))],
      ['bad-cb-miner', mineTransactions(parent, [changed(coinbase, 76, 1)], { params }).bytes],
      ['bad-txn-data-encoding', blockOf(changed(twice, twice.bytes.length - 1, 0xff))],
      ['bad-txn-salt', blockOf(salted('x', 33))],
      ['bad-txn-data-empty', blockOf(salted('', 16))],
      ['bad-txn-data-length', blockOf('x'.repeat(16_385))],
      ['bad-sig-key', withKey('c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa')],
      ['bad-sig-key', withKey(`${'ff'.repeat(31)}7f`)],
      ['bad-sig-encoding', withSignature(Buffer.from(signed.signature).fill(0, 0, 32))],
      ['bad-sig-encoding', withSignature(malleated(signed.signature))],
      ['bad-cb-height', wrongHeight.bytes],
      ['bad-prevblk', mineOn(nodeOf(wrongHeight, parent), [], { params }).bytes],
      // An entry may be on two branches.
      [ACCEPTED, mineOn(genesis, [signed], { params }).bytes],
    ];
  }

  it("gives the real node's verdict on each of the lab's bad blocks, and on a breach of each rule", async () => {
    const real = (await processes.create('real')).spawn();
    const { p2pAddress } = await startListening(RULES);
    const toTiny = await connect(p2pAddress, params);
    await real.ready();
    let senders = 0;
    const verdicts = async (raw: Buffer): Promise<(string | number)[]> => {
      // The real node bans the sender of a bad block, so each block needs a new one.
      const toReal = await connectGrpcPeer(real.p2pAddress, params, {}, `sender-${++senders}`);
      const both = [await verdictOf(toReal, raw, params), await verdictOf(toTiny, raw, params)];
      toReal.session.close('the block is sent');
      return both;
    };

    const chain = { tip: genesis, genesis, params } as ChainService;
    const codes: Record<(typeof PLAIN_CHEATS)[number], string> = {
      'little-work': 'high-hash',
      'changed-entry': 'bad-txnmrklroot',
      'easy-target': 'high-hash',
      'future-time': 'time-too-new',
      'repeated-entry': 'txn-already-in-chain',
      'forged-signature': 'bad-sig',
    };
    for (const [kind, code] of Object.entries(codes) as [CheatKind, string][]) {
      const { bytes } = await makeBadBlock(kind, { chain, nodeId: 'cheat', nodeIds: [], nowMs: Date.now(), mine });
      expect(await verdicts(bytes), kind).toEqual([code, code]);
    }
    for (const [verdict, raw] of casesOfEachRule()) expect(await verdicts(raw)).toEqual([verdict, verdict]);
  });

  it('says that it cannot join a network with coins', async () => {
    const real = await (await processes.create('real', { COINS_ENABLED: 'true', COINS_MATURITY: '5' })).spawn().ready();
    await startTiny([...RULES, '--peer', real.p2pAddress]).says(
      'has coins. This node knows only texts, so it cannot join.',
    );
  });

  it('says that the real node has no free slot', async () => {
    const real = await (await processes.create('real', { NETWORK_MAX_PEERS: '1' })).spawn().ready();
    await startTiny([...RULES, '--peer', real.p2pAddress]).says('Connected to real.');
    await startTiny([...RULES, '--peer', real.p2pAddress, '--name', 'second']).says('no free slot');
  });

  it('says what to do if no node answers, connects once one does, and responds while it mines', async () => {
    const port = await freePort();
    const endless = ['--difficulty', '30'];
    const miner = startTiny([...endless, '--peer', `127.0.0.1:${port}`]);
    await miner.says(`No node answers at 127.0.0.1:${port}.`);
    await miner.says('npm start');
    miner.type('/mine');
    await miner.says('Mining.');
    const other = startTiny([...endless, '--port', String(port), '--name', 'other']);
    await miner.says('Connected to other.');
    // The two ends finish the handshake at different times, and an entry goes only to connected peers.
    await other.says('Connected to');
    other.type('still there?');
    await miner.says('"still there?"');
  });
});
