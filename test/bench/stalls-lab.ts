import { workerData } from 'node:worker_threads';
import type { Block } from '../../src/consensus/block.js';
import type { BlockNode } from '../../src/consensus/block-tree.js';
import { hashToBytes } from '../../src/consensus/codec.js';
import { createDataTransaction, type DataTransaction } from '../../src/consensus/data-transaction.js';
import type { Entry } from '../../src/consensus/transaction.js';
import { createParams } from '../../src/consensus/params.js';
import type { MempoolService } from '../../src/node/core/mempool/mempool.service.js';
import { CompactBlocks } from '../../src/node/core/peers/compact-blocks/compact-blocks.js';
import { Verdict_Result } from '../../src/node/core/peers/generated/minichain/v1/peer.js';
import type { Body, BodyCase } from '../../src/node/core/peers/protocol/messages.js';
import type { HandlerTable } from '../../src/node/core/peers/sessions/session.js';
import { encodeTip } from '../../src/node/core/peers/protocol/wire.js';
import { genesisNode, mineOn, nodeOf } from '../support/chain-builders.js';
import { connectGrpcPeer, type GrpcPeer } from '../support/grpc-peer.js';
import { waitFor } from '../support/wait.js';

/** Data that the benchmark passes to the client thread to identify the node under test. */
export interface ClientData {
  readonly httpPort: number;
  readonly p2pAddress: string;
  /** Path of the node's database. */
  readonly databaseFile: string;
}

/** One client action. `prepare` is not measured; the function that it returns is. */
export interface Scenario {
  readonly name: string;
  prepare(round: number): Promise<() => Promise<unknown>>;
}

export const { httpPort, p2pAddress, databaseFile } = workerData as ClientData;
export const params = createParams({ network: 'minichain', difficulty: 0 });
/** Maximum number of entries in a block. */
export const MAX_ENTRIES = 9_999;
export const WAIT_MS = 300_000;

let counter = 0;
let peers = 0;
/** A block without its decoded transactions, which would take a gigabyte for a hundred full blocks. */
export type Served = Pick<Block, 'hash' | 'bytes'>;

/** The part of the node's active chain that this thread has mined, and the session that most scenarios use. */
export const lab: { tip: BlockNode; blocks: readonly Served[]; peer: GrpcPeer } = {
  tip: genesisNode(params),
  blocks: [],
  peer: await connect(),
};

/** Creates a unique entry. Its size is at least 12 bytes and depends on the length of the text. */
const entryOf = (text: string): DataTransaction => createDataTransaction(text, ++counter, () => Buffer.alloc(0));
export const entriesOf = (count: number, text = 'x'): DataTransaction[] =>
  Array.from({ length: count }, () => entryOf(text));
export const smallest = (): DataTransaction[] => entriesOf(MAX_ENTRIES);
/** Returns the maximum number of entries for a block, with a total size of 1 MiB. */
export const fullest = (): DataTransaction[] => entriesOf(MAX_ENTRIES, 'x'.repeat(93));
export const largest = (): DataTransaction[] => entriesOf(63, '\u0001'.repeat(16_384));

export async function connect(handlers: HandlerTable = {}): Promise<GrpcPeer> {
  return connectGrpcPeer(p2pAddress, params, handlers, `client-${++peers}`);
}

export async function get(path: string): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${httpPort}${path}`);
  return response.text();
}

export async function post(path: string, body: string): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${httpPort}${path}`, { method: 'POST', body });
  return response.text();
}

export const status = async (): Promise<{ tip: string; height: number; mempool: { transactions: number } }> =>
  JSON.parse(await get('/status'));

export function extend(entries: readonly Entry[]): Block {
  const block = mineOn(lab.tip, entries);
  lab.tip = nodeOf(block, lab.tip);
  lab.blocks = [...lab.blocks, served(block)];
  return block;
}

export async function announce({ bytes }: Served, tip = lab.tip): Promise<void> {
  await announceAs({ $case: 'newBlock', value: { block: { raw: bytes }, tip: encodeTip(tip) } });
}

/** Announces a block whose entries the node has. */
export async function announceCompact(block: Block): Promise<void> {
  const compact = new CompactBlocks({ queueSize: 0 } as MempoolService).announcementFor(
    { supports: () => true, has: () => true },
    block,
  );
  await announceAs({ $case: 'newCompactBlock', value: { ...compact!, tip: encodeTip(lab.tip) } });
}

async function announceAs(body: Body): Promise<void> {
  await reconnectIfClosed();
  const verdict = await lab.peer.session.request(body, 'verdict', WAIT_MS);
  if (verdict.result !== Verdict_Result.RESULT_ACCEPTED) throw new Error(`${verdict.result}: ${verdict.detail}`);
}

/**
 * Reconnects if the node has closed the session, as it does if building blocks here delays the replies to its pings.
 */
export async function reconnectIfClosed(): Promise<void> {
  if (lab.peer.session.isClosed) lab.peer = await connect();
}

const served = ({ hash, bytes }: Served): Served => ({ hash, bytes });

/** Announces blocks that the node stores as a side branch. The caller omits the last block of the branch. */
export async function storeSideBranch(branch: readonly Served[], nodes: readonly BlockNode[]): Promise<void> {
  for (const [index, block] of branch.entries()) await announce(block, nodes[index]);
}

/** Announces the last block of `chain`. The node must already have the other blocks. */
export async function announceLast(chain: readonly Served[], end: BlockNode): Promise<void> {
  await announce(chain.at(-1)!, end);
  lab.tip = end;
  lab.blocks = chain.map(served);
}

export const requestFromNode = (body: Body, responseCase: BodyCase): Promise<unknown> =>
  lab.peer.session.request(body, responseCase, WAIT_MS);

/** Serves `chain` to the node, and waits until the node has synced to it. */
export async function syncTo(chain: readonly Served[], end: BlockNode): Promise<void> {
  const byHash = new Map(chain.map((block, index) => [block.hash, index]));
  const known = (raw: Uint8Array): number => byHash.get(Buffer.from(raw).reverse().toString('hex')) ?? -1;
  const handlers: HandlerTable = {
    getHeaders: ({ locator }) => {
      const start = Math.max(-1, ...locator.map(known)) + 1;
      const headers = chain.slice(start, start + 2_000).map(({ bytes }) => ({ raw: bytes.subarray(0, 80) }));
      return { $case: 'headers', value: { headers } };
    },
    getBlocks: ({ hashes }) => {
      const sent: { raw: Buffer }[] = [];
      let bytes = 0;
      for (const hash of hashes) {
        const block = chain[known(hash)]!;
        bytes += block.bytes.length;
        if (sent.length > 0 && bytes > 7_900_000) break;
        sent.push({ raw: block.bytes });
      }
      return { $case: 'blocks', value: { blocks: sent } };
    },
    ping: () => ({ $case: 'pong', value: { tip: encodeTip(end) } }),
  };
  let source: GrpcPeer | undefined;
  await waitFor(
    'synced',
    async () => {
      // On a busy machine the session may time out, so reconnect if necessary.
      if (source === undefined || source.session.isClosed) {
        source = await connect(handlers);
        source.session.notify({ $case: 'ping', value: { tip: encodeTip(end) } });
      }
      return (await status()).tip === end.hash;
    },
    WAIT_MS,
  );
  source?.session.close('done');
  lab.tip = end;
  lab.blocks = chain.map(served);
}

/** Sends entries to the node, and waits until they are in its mempool. */
export async function fill(entries: readonly Entry[]): Promise<void> {
  const { transactions: before } = (await status()).mempool;
  for (let start = 0; start < entries.length; start += 1_000) {
    const part = entries.slice(start, start + 1_000).map(({ bytes }) => ({ raw: bytes }));
    lab.peer.session.notify({ $case: 'newTransactions', value: { transactions: part } });
  }
  const end = before + entries.length;
  await waitFor('the entries are in the mempool', async () => (await status()).mempool.transactions >= end, WAIT_MS);
}

export const request = (name: string, run: () => Promise<unknown>): Scenario => ({ name, prepare: async () => run });
export const rest = (path: string): Scenario => request(`GET ${path}`, () => get(path));
export const posting = (name: string, body: () => string): Scenario => ({
  name: `POST /blocks: ${name}`,
  prepare: async () => {
    const text = body();
    return () => post('/blocks', text);
  },
});
export const locator = Array.from({ length: 101 }, (_, index) =>
  index === 100 ? hashToBytes(params.genesis.hash) : Buffer.alloc(32, index),
);
