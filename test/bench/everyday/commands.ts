import type { NodeProcess } from '../../support/node-process.js';
import { SeededRandom } from '../../../src/playground/simulation/seeded-random.js';
import { Litecoin } from '../contenders/litecoin.js';
import { litecoinVersion } from '../contenders/litecoin-daemons.js';
import type { Row } from '../report.js';
import { compare, count } from './compare.js';
import { LENGTHS, generateChain, randomText } from './inputs.js';
import type { Workspace } from './workspace.js';

const MINED_BLOCKS = [100, 1_000];
/** The larger number almost fills a mempool of the default size. */
const PENDING_ENTRIES = [5_000, 49_000];
const ENTRIES_PER_POST = 1_000;
const PREFIX_LENGTH = 12;

export async function status(workspace: Workspace): Promise<Row[]> {
  const rows: Row[] = [];
  for (const length of LENGTHS) {
    const node = await workspace.startNode(generateChain(workspace.newFolder(), workspace.seed, length));
    const comparison = await compare({
      label: `status, ${count(length)} blocks`,
      subject: () => workspace.minichain(['status', '--url', node.url]),
      baselineName: 'node -e 0',
      baseline: () => workspace.run(process.execPath, ['-e', '0']),
      repeats: 5,
    });
    rows.push(...comparison);
    await node.kill();
  }
  return rows;
}

export async function mine(workspace: Workspace): Promise<Row[]> {
  if (litecoinVersion() === undefined) {
    console.error('mine is left out, because litecoind is not installed');
    return [];
  }
  const node = await workspace.startNode();
  const litecoin = new Litecoin(workspace.newFolder());
  workspace.onClose(() => litecoin.stop());
  await litecoin.launch();
  await litecoin.isolate();
  await litecoin.prepare();
  const rows: Row[] = [];
  for (const blocks of MINED_BLOCKS) {
    const comparison = await compare({
      label: `mine ${blocks}`,
      subject: () => workspace.minichain(['mine', String(blocks), '--url', node.url]),
      baselineName: 'litecoind',
      baseline: () => litecoin.mine(blocks),
    });
    rows.push(...comparison);
  }
  return rows;
}

export async function findByPrefix(workspace: Workspace): Promise<Row[]> {
  const random = new SeededRandom(workspace.seed);
  const [full, quiet] = [await workspace.startNode(), await workspace.startNode()];
  const find = (node: NodeProcess, id: string): Promise<string> =>
    workspace.minichain(['tx', id.slice(0, PREFIX_LENGTH), '--url', node.url]);
  const onlyId = await quiet.submit(randomText(random));
  const rows: Row[] = [];
  let pending = 0;
  for (const size of PENDING_ENTRIES) {
    for (; pending < size; pending += ENTRIES_PER_POST) {
      await full.post('/blocks', { data: Array.from({ length: ENTRIES_PER_POST }, () => randomText(random)) });
    }
    const newestId = await full.submit(randomText(random));
    const comparison = await compare({
      label: `tx PREFIX, ${count(size)} pending entries`,
      subject: () => find(full, newestId),
      baselineName: 'one entry',
      baseline: () => find(quiet, onlyId),
    });
    rows.push(...comparison);
  }
  return rows;
}

export async function checkData(workspace: Workspace): Promise<Row[]> {
  const check = (dataDir: string): Promise<string> =>
    workspace.minichain(['check-data'], {
      variables: { MINICHAIN_NODE_DATA_DIR: dataDir, MINICHAIN_BLOCKCHAIN_DIFFICULTY: '0' },
    });
  const rows: Row[] = [];
  for (const length of LENGTHS) {
    const forked = generateChain(workspace.newFolder(), workspace.seed, length, { sideBlocks: true });
    const plain = generateChain(workspace.newFolder(), workspace.seed, length);
    const comparison = await compare({
      label: `check-data, ${count(length / 2)} side blocks`,
      subject: () => check(forked),
      baselineName: 'without them',
      baseline: () => check(plain),
    });
    rows.push(...comparison);
  }
  return rows;
}
