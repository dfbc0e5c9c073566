import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { parseConfig } from '../../src/node/base/config/load-config.js';
import { systemClock } from '../../src/node/base/common/time/clock.js';
import { linkHeader, type BlockNode } from '../../src/consensus/block-tree.js';
import type { Block } from '../../src/consensus/block.js';
import { createParams } from '../../src/consensus/params.js';
import { logAdditions } from '../../src/log/node/addition.js';
import { createNode } from '../../src/node/node.js';
import { longAnswerTurns } from '../../src/node/base/common/http/long-answer-turns.js';
import { BlockHashTree } from '../../src/log/node/work-proofs/anchors/block-hash-tree.js';
import { verifyJsonProof } from '../../src/consensus/proofs/work/verify-proof.js';
import { acceptBatch, mineOn, openChain, silentLog } from '../support/chain-builders.js';
import { freePort } from '../support/free-port.js';
import { removableDirectory } from '../support/removable-directory.js';
import type { Report, Row } from './report.js';
import { StallWatch, type Stall } from './stall-watch.js';

const LENGTHS = [1_000, 10_000, 100_000, 500_000];
/** Time allowed for the node to finish its background work after startup. */
const STARTUP_MS = 2_000;
const BATCH = 256;
const BRANCHES = 20;
const MIB = 1024 * 1024;
const CLIENT = `
  const { workerData: { url, file }, parentPort } = require('node:worker_threads');
  const { writeFileSync } = require('node:fs');
  const startMs = performance.now();
  fetch(url).then((response) => response.bytes()).then((bytes) => {
    parentPort.postMessage(performance.now() - startMs);
    writeFileSync(file, bytes);
  });
`;

/**
 * Measures the size of a JSON proof with all headers, and the time to serve and verify it, at several chain lengths.
 */
export async function run(): Promise<Report> {
  const rows: Row[] = [];
  for (const length of LENGTHS) rows.push(...(await measure(length)));
  return { name: 'proofs as JSON, with all headers', rows };
}

async function measure(length: number): Promise<Row[]> {
  const directory = removableDirectory();
  try {
    const id = build(directory.path, length);
    const { text, servedMs, stall, rootMs, branchMs } = await serve(directory.path, id);
    const startMs = performance.now();
    const { confirmations } = verifyJsonProof(text);
    const verifiedMs = performance.now() - startMs;
    if (confirmations !== length) throw new Error(`${confirmations} confirmations, not ${length}`);
    const blocks = `${length.toLocaleString('en-US')} blocks`;
    return [
      { label: `${blocks}: size`, value: text.length / MIB, unit: 'MiB' },
      { label: `${blocks}: from the request to the last byte`, value: servedMs, unit: 'ms' },
      {
        label: `${blocks}: longest turn of the node meanwhile`,
        value: stall.heldMs,
        unit: 'ms',
        note: `${Math.round(stall.cpuMs)} ms of CPU`,
      },
      {
        label: `${blocks}: to verify it`,
        value: verifiedMs,
        unit: 'ms',
        note: `${Math.round(length / verifiedMs)} headers/ms`,
      },
      { label: `${blocks}: hash of all for the first anchor`, value: rootMs, unit: 'ms' },
      { label: `${blocks}: then the way from a block to it`, value: branchMs, unit: 'ms' },
    ];
  } finally {
    directory.remove();
  }
}

/** Builds a chain whose first block contains an entry, and returns the id of that entry. */
function build(dataDir: string, length: number): string {
  const params = createParams({ network: 'minichain', difficulty: 0 });
  const node = openChain({ dataDir, params, clock: systemClock });
  let parent: BlockNode = linkHeader(params.genesis.hash, params.genesis.header, undefined);
  let batch: Block[] = [];
  let id = '';
  for (let height = 1; height <= length; height++) {
    const block = mineOn(parent, height === 1 ? ['an entry'] : []);
    if (height === 1) id = block.transactions[1]!.id;
    parent = linkHeader(block.hash, block.header, parent);
    batch.push(block);
    if (batch.length < BATCH && height < length) continue;
    acceptBatch(node.chain, batch);
    batch = [];
  }
  node.close();
  return id;
}

interface Served {
  readonly text: string;
  readonly servedMs: number;
  readonly stall: Stall;
  readonly rootMs: number;
  readonly branchMs: number;
}

/** Starts a real node and requests the proof from another thread. */
async function serve(dataDir: string, id: string): Promise<Served> {
  const port = await freePort();
  const config = parseConfig({
    env: {
      MINICHAIN_NODE_NODE_ID: 'node-1',
      MINICHAIN_NODE_DATA_DIR: dataDir,
      MINICHAIN_NODE_HTTP_PORT: String(port),
      MINICHAIN_NODE_P2P_PORT: '0',
      MINICHAIN_BLOCKCHAIN_DIFFICULTY: '0',
      MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false',
    },
  });
  const node = await createNode(config, { logger: silentLog, additions: logAdditions });
  await node.listen();
  const url = `http://127.0.0.1:${port}/transactions/${id}/proof`;
  const file = `${dataDir}/proof.json`;
  await sleep(STARTUP_MS);
  const watch = new StallWatch();
  watch.start();
  // The client writes the proof to a file, because receiving it as a message would count as a stall of the node.
  const client = new Worker(CLIENT, { eval: true, workerData: { url, file } });
  let servedMs = 0;
  client.on('message', (tookMs: number) => (servedMs = tookMs));
  await once(client, 'exit');
  const stall = watch.stop();
  const text = readFileSync(file, 'utf8');
  const tree = new BlockHashTree(node.chain, longAnswerTurns);
  const { tip } = node.chain;
  const startMs = performance.now();
  await tree.root(tip);
  const rootMs = performance.now() - startMs;
  for (let nth = 0; nth < BRANCHES; nth++) await tree.steps(Math.floor((tip.height * nth) / BRANCHES), tip);
  const branchMs = (performance.now() - startMs - rootMs) / BRANCHES;
  await node.close();
  return { text, servedMs, stall, rootMs, branchMs };
}
