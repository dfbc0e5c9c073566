import { join } from 'node:path';
import { MinichainClient } from '../../src/client/client.js';
import { temporaryDirectory } from '../support/node-process.js';
import { Etcd } from './contenders/etcd.js';
import { withNetwork, type MemberNetwork } from './contenders/member-network.js';
import { measureWrites, nextText, type ReplicatedLog, type WriteFigures } from './contenders/writers.js';
import { median, type Report, type Row } from './report.js';

const ROUNDS = 3;
const SECONDS = 4;
const WARM_UP_SECONDS = 10;

interface Comparison {
  readonly ours: WriteFigures;
  readonly etcd: WriteFigures;
}

/** Measures writes that wait for finality on three members, compared with writes to three etcd nodes. */
export async function run(): Promise<Report> {
  const directory = temporaryDirectory();
  const etcd = await Etcd.start(directory.path);
  try {
    const rows = await withNetwork(join(directory.path, 'members'), {}, async (network) => {
      await measureWrites(etcd, 63, 1);
      await measureWrites(network, 63, WARM_UP_SECONDS);
      const one = await compare(network, etcd, 1);
      const many = await compare(network, etcd, 63);
      const crowd = await compare(network, etcd, 1_000);
      const separate = await compare(withClientPerWriter(network), etcd, 63);
      const afterKill = { label: 'a write after the mining member was killed', unit: 'ms', limit: 1_500 };
      return [
        ...latencyRows(one),
        ...rateRows('63 writers', many),
        ...rateRows('63 writers, a client each', separate),
        ...rateRows('1,000 writers', crowd),
        { ...afterKill, value: await writeAfterKill(network) },
      ];
    });
    return { name: `write and wait for final, three nodes; medians of ${ROUNDS} rounds of ${SECONDS} s`, rows };
  } finally {
    await etcd.stop();
    directory.remove();
  }
}

/**
 * Gives each writer its own client. Writers that share a client also share requests, which separate programs cannot.
 */
function withClientPerWriter({ nodes, pids }: MemberNetwork): ReplicatedLog {
  const clients: MinichainClient[] = [];
  return {
    pids,
    write: (writer, text) =>
      (clients[writer] ??= new MinichainClient(nodes[writer % nodes.length]!.url)).submit(text, { final: true }),
  };
}

/** Measures minichain and etcd alternately, because the speed of a shared machine drifts. */
async function compare(network: ReplicatedLog, etcd: Etcd, writers: number): Promise<Comparison> {
  const rounds: Comparison[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    rounds.push({
      etcd: await measureWrites(etcd, writers, SECONDS),
      ours: await measureWrites(network, writers, SECONDS),
    });
  }
  const mediansOf = (side: keyof Comparison): WriteFigures => {
    const of = (figure: keyof WriteFigures) => median(rounds.map((round) => round[side][figure]));
    return {
      perSecond: of('perSecond'),
      medianMs: of('medianMs'),
      p99Ms: of('p99Ms'),
      cpuMs: of('cpuMs'),
      bytes: of('bytes'),
    };
  };
  return { ours: mediansOf('ours'), etcd: mediansOf('etcd') };
}

function latencyRows({ ours, etcd }: Comparison): Row[] {
  return [
    { label: '1 writer, etcd, median (baseline)', value: etcd.medianMs, unit: 'ms' },
    { label: '1 writer, median', value: ours.medianMs, unit: 'ms', ratio: ours.medianMs / etcd.medianMs },
    {
      label: '1 writer, p99, and its ratio to the median',
      value: ours.p99Ms,
      unit: 'ms',
      ratio: ours.p99Ms / ours.medianMs,
    },
    { label: '1 writer, CPU time of all nodes', value: ours.cpuMs, unit: 'ms/write', ratio: ours.cpuMs / etcd.cpuMs },
    { label: '1 writer, bytes per node', value: ours.bytes / 3_000, unit: 'kB/write', ratio: ours.bytes / etcd.bytes },
  ];
}

function rateRows(who: string, { ours, etcd }: Comparison): Row[] {
  const note = `median ${ours.medianMs.toFixed(0)} ms, p99 ${ours.p99Ms.toFixed(0)} ms`;
  return [
    { label: `${who}, etcd (baseline)`, value: etcd.perSecond, unit: 'writes/s' },
    { label: who, value: ours.perSecond, unit: 'writes/s', ratio: ours.perSecond / etcd.perSecond, note },
  ];
}

async function writeAfterKill(network: MemberNetwork): Promise<number> {
  await network.write(0, nextText());
  const { blocks } = await network.nodes[0]!.get<{ blocks: { miner: string }[] }>('/chain?limit=1');
  const miner = network.nodes.findIndex(({ nodeId }) => nodeId === blocks[0]?.miner);
  const startMs = performance.now();
  await network.nodes[miner]!.kill('SIGKILL');
  await network.write(miner + 1, nextText());
  return performance.now() - startMs;
}
