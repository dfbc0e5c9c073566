import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { parseConfig } from '../../src/node/base/config/load-config.js';
import { createParams } from '../../src/consensus/params.js';
import { decodeBlock } from '../../src/consensus/block.js';
import { verifyBlock } from '../../src/consensus/verify-block.js';
import { logAdditions } from '../../src/log/node/addition.js';
import { createNode } from '../../src/node/node.js';
import { DATABASE_FILE } from '../../src/node/base/storage/data-files.js';
import { genesisNode, mineOn, silentLog } from '../support/chain-builders.js';
import { freePort } from '../support/free-port.js';
import { removableDirectory } from '../support/removable-directory.js';
import { median, type Report, type Row } from './report.js';
import type { ClientData } from './stalls-lab.js';
import { longestOf, STALL_LIMIT_MS, StallWatch, type Stall } from './stall-watch.js';

const ROUNDS = 3;
/** Time after a response within which the node runs its deferred work. */
const AFTER_MS = 300;

/**
 * Measures a real node's longest event-loop iteration for each message and request at its maximum valid size. See
 * StallWatch for what is counted. The client runs in a separate thread.
 */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  const httpPort = await freePort();
  const p2pPort = await freePort();
  const config = parseConfig({
    env: {
      MINICHAIN_NODE_NODE_ID: 'node-1',
      MINICHAIN_NODE_DATA_DIR: directory.path,
      MINICHAIN_NODE_HTTP_HOST: '127.0.0.1',
      MINICHAIN_NODE_HTTP_PORT: String(httpPort),
      MINICHAIN_NODE_P2P_HOST: '127.0.0.1',
      MINICHAIN_NODE_P2P_PORT: String(p2pPort),
      MINICHAIN_BLOCKCHAIN_DIFFICULTY: '0',
      MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false',
      MINICHAIN_BLOCKCHAIN_THREADS: '1',
      MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '1000000',
      MINICHAIN_MEMPOOL_MAX_BYTES: '1000000000',
    },
  });
  const node = await createNode(config, { logger: silentLog, additions: logAdditions });
  await node.listen();
  const data: ClientData = {
    httpPort,
    p2pAddress: `127.0.0.1:${p2pPort}`,
    databaseFile: join(directory.path, DATABASE_FILE),
  };
  const client = new Worker(new URL('stalls-client.js', import.meta.url), { workerData: data });
  const callClient = async (message: object): Promise<{ names?: string[]; error?: string }> => {
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
    client.postMessage(message);
    return nextMessage(client);
  };
  const watch = new StallWatch();
  const baseline = baselineMs(watch);
  const rows: Row[] = [];
  try {
    const { names = [] } = await nextMessage(client);
    for (const [index, name] of names.entries()) {
      const stalls: Stall[] = [];
      for (let round = 0; round < ROUNDS; round++) {
        const { error: early } = await callClient({ prepare: index, round });
        watch.start();
        const { error = early } = await callClient({ round });
        if (error !== undefined) process.stderr.write(`${name}: ${error}\n`);
        await new Promise((resolve) => setTimeout(resolve, AFTER_MS));
        stalls.push(watch.stop());
      }
      const { heldMs, cpuMs, wallMs } = longestOf(stalls);
      const note = `CPU ${cpuMs.toFixed(0)}, wall clock ${wallMs.toFixed(0)}`;
      rows.push({ label: name, value: heldMs, unit: 'ms', ratio: heldMs / baseline, limit: STALL_LIMIT_MS, note });
      process.stderr.write(`${name.padEnd(60)} ${stalls.map(describe).join('  ')}\n`);
    }
  } finally {
    await client.terminate();
    await node.close();
    directory.remove();
  }
  rows.push({ label: 'decoding and checking a full block in one go (baseline)', value: baseline, unit: 'ms' });
  return { name: `longest turn of the event loop in ${ROUNDS} rounds, waiting for a CPU not counted`, rows };
}

async function nextMessage(client: Worker): Promise<{ names?: string[]; error?: string }> {
  const [message] = (await once(client, 'message')) as [{ names?: string[]; error?: string }];
  return message;
}

/** Formats an iteration as `held (CPU)`, in milliseconds. */
function describe({ heldMs, cpuMs }: Stall): string {
  return `${heldMs.toFixed(0)} (${cpuMs.toFixed(0)})`;
}

function baselineMs(watch: StallWatch): number {
  const params = createParams({ network: 'test', difficulty: 0 });
  const { bytes } = mineOn(
    genesisNode(),
    Array.from({ length: 9_999 }, (_, index) => `${index}`),
  );
  return median(
    Array.from({ length: 5 }, () => watch.measure(() => void verifyBlock(decodeBlock(bytes), params)).heldMs),
  );
}
