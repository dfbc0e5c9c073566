import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Status } from '../../src/client/answers.js';
import { MAX_BODY_BYTES, MAX_RECORDS } from '../../src/log/node/api/ingest/limits.js';
import type { MemberView } from '../../src/log/node/members/members-schemas.js';
import type { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { withNetwork, type MemberNetwork } from './contenders/member-network.js';
import type { Report, Row } from './report.js';
import { peakMiB } from './resident-memory.js';

const SMALL_BYTES = 150;
const LARGE_BYTES = 8_000;
const WARM_UP_MS = 5_000;
const MEASURED_MS = 15_000;
const MBIT = 125_000;

interface Rate {
  readonly perSecond: number;
  /** The bytes that all members received from peers, per record. */
  readonly peerBytes: number;
  readonly note: string;
}

/** Measures how four members work through more records than they can make final. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  const path = (name: string): string => join(directory.path, name);
  try {
    const rows = await withNetwork(path('all'), { size: 4 }, async (network) => {
      const overloaded = await overload('4 members', network);
      return [...overloaded, ...(await outage(network, overloaded[1].value))];
    });
    await withNetwork(path('three'), { size: 4 }, async (network) => {
      await network.nodes[3]!.kill('SIGKILL');
      rows.push(...(await overload('1 of 4 down', network)));
    });
    for (const mbit of [2, 10]) {
      const options = { size: 4, roundTripMs: 100, bytesPerSecond: mbit * MBIT };
      rows.push(...(await withNetwork(path(`${mbit}`), options, (network) => slowLinks(network, mbit))));
    }
    return { name: 'members under a backlog', rows };
  } finally {
    directory.remove();
  }
}

async function overload(name: string, network: MemberNetwork): Promise<[Row, Row]> {
  const rateWith = async (send: (node: NodeProcess, index: number) => Promise<unknown>): Promise<Rate> => {
    const end = new AbortController();
    const senders = [0, 2].map(async (index) => {
      while (!end.signal.aborted) await send(network.nodes[index]!, index);
    });
    const [rate] = await Promise.all([rateOf(network).finally(() => end.abort()), ...senders]);
    return rate;
  };
  const patient = await rateWith(async (node, index) => {
    await ingest(node, 500, SMALL_BYTES);
    await network.write(index, 'end of the batch');
  });
  const eager = await rateWith(async (node) => (await ingest(node, 2_000, SMALL_BYTES)) || delay(1_000));
  return [
    rateRow(`${name}: patient senders (baseline)`, patient, patient.perSecond),
    rateRow(`${name}: overload`, eager, patient.perSecond),
  ];
}

async function outage(network: MemberNetwork, overloadRate: number): Promise<Row[]> {
  const { nodes, pids } = network;
  const status = (): Promise<Status> => nodes[0]!.get<Status>('/status');
  const setLinks = (action: string): Promise<unknown> =>
    Promise.all(
      nodes
        .slice(0, 2)
        .flatMap((node) => nodes.slice(2).map(({ nodeId }) => node.post(`/peers/${nodeId}/${action}`, {}))),
    );
  await setLinks('disconnect');
  await waitFor('the proposer rule is off', async () => (await status()).proposerRule?.isOn === false);
  await Promise.all(nodes.map(fill));
  const { height } = (await status()).final!;
  const startMs = performance.now();
  await setLinks('connect');
  // The votes for the next two blocks may be from before the split.
  await waitFor('a block is final', async () => (await status()).final!.height > height + 2);
  return [
    { label: 'after a split: first final block', value: (performance.now() - startMs) / 1000, unit: 's' },
    rateRow('after a split: rate, relative to overload', await rateOf(network), overloadRate),
    { label: 'after a split: peak memory of a member', value: Math.max(...pids.map(peakMiB)), unit: 'MiB' },
  ];
}

async function slowLinks(network: MemberNetwork, mbit: number): Promise<Row[]> {
  const { nodes } = network;
  const { proposerRule } = await nodes[0]!.get<Status>('/status');
  const [sender, quiet] = nodes.filter(({ nodeId }) => nodeId !== proposerRule?.proposer) as [NodeProcess, NodeProcess];
  const write = (): Promise<number> => timeOf(() => network.write(nodes.indexOf(quiet), 'quiet'));
  const idleMs = await write();
  for (let request = 0; request < mbit / 2; request++) await ingest(sender, 1_000, LARGE_BYTES);
  const rate = await rateOf(network);
  const floodedMs = await write();
  const name = `${mbit} Mbit/s`;
  return [
    rateRow(`${name}: rate, relative to the link's`, rate, (mbit * MBIT) / LARGE_BYTES),
    { label: `${name}: traffic per receiving member`, value: rate.peerBytes / LARGE_BYTES / 3, unit: 'copies' },
    {
      label: `${name}: a quiet member's entry, relative to idle`,
      value: floodedMs,
      unit: 'ms',
      ratio: floodedMs / idleMs,
    },
    await longestStall(name, quiet),
  ];
}

async function longestStall(name: string, node: NodeProcess): Promise<Row> {
  const end = new AbortController();
  const stored = timeOf(() => ingest(node, MAX_RECORDS, Math.floor(MAX_BODY_BYTES / MAX_RECORDS))).finally(() =>
    end.abort(),
  );
  let value = 0;
  while (!end.signal.aborted) value = Math.max(value, await timeOf(() => node.get('/status')));
  return { label: `${name}: stall, relative to the largest /ingest`, value, unit: 'ms', ratio: value / (await stored) };
}

function rateRow(label: string, { perSecond, note }: Rate, baseline: number): Row {
  return { label, value: perSecond, unit: 'records/s', ratio: perSecond / baseline, note };
}

async function rateOf(network: MemberNetwork): Promise<Rate> {
  await delay(WARM_UP_MS);
  const before = await countersOf(network);
  await delay(MEASURED_MS);
  const after = await countersOf(network);
  const gain = (counter: keyof typeof after): number => after[counter] - before[counter];
  const records = gain('logSize') - gain('height');
  const note = `${gain('height')} blocks in ${gain('round')} rounds`;
  return { perSecond: (1000 * records) / gain('atMs'), peerBytes: gain('peerBytes') / records, note };
}

async function countersOf({ nodes }: MemberNetwork) {
  const textOf = async ({ url }: NodeProcess, path: string): Promise<string> => (await fetch(url + path)).text();
  const metrics = await Promise.all(nodes.filter(({ exit }) => exit === null).map((node) => textOf(node, '/metrics')));
  const traffic = metrics.join('\n').matchAll(/^minichain_peer_message_bytes_total\S* (\d+)$/gm);
  const own = (await nodes[0]!.get<{ members: MemberView[] }>('/members')).members.find(({ isOwn }) => isOwn)!;
  return {
    logSize: Number((await textOf(nodes[0]!, '/log/checkpoint')).split('\n')[1]),
    atMs: performance.now(),
    height: own.finalHeight!,
    round: own.lastVoteRound!,
    // The sender and the receiver both count a message.
    peerBytes: traffic.reduce((sum, [, bytes]) => sum + Number(bytes), 0) / 2,
  };
}

async function fill(node: NodeProcess): Promise<void> {
  if (await ingest(node, 2_000, SMALL_BYTES)) await fill(node);
}

/** Returns false if the mempool is full. */
async function ingest({ url }: NodeProcess, count: number, bytes: number): Promise<boolean> {
  const body = Array.from({ length: count }, () =>
    randomBytes(bytes)
      .toString('base64')
      .slice(0, bytes - 1),
  ).join('\n');
  const response = await fetch(`${url}/ingest/app`, { method: 'POST', body });
  const text = await response.text();
  if (!response.ok && response.status !== 503) throw new Error(`POST /ingest: ${response.status} ${text}`);
  return response.ok;
}

async function timeOf(act: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await act();
  return performance.now() - startMs;
}
