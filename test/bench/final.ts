import { setTimeout as sleep } from 'node:timers/promises';
import { EventClient } from '../support/event-client.js';
import { memberFolder, writeMembers } from '../support/members.js';
import { NodeProcess, temporaryDirectory } from '../support/node-process.js';
import { SlowLine } from '../support/slow-line.js';
import { postRate } from './post-rate.js';
import { median, percentile, type Report } from './report.js';
import type { Status } from '../../src/client/answers.js';
import { waitFor } from '../support/wait.js';

const NAMES = ['alice', 'bob', 'carol'];
const BLOCKS = 30;
const ROUND_TRIP_MS = 100;
const PAUSE_MS = 500;
const POSTS = 3_000;
const ROUNDS = 16;
const WARM_UP_ROUNDS = 2;
const CONNECTIONS = 32;

/**
 * How soon a block is final on all three nodes of a network with members, on one machine and over lines; and how many posts a
 * second it takes, beside the same network without members.
 */
export async function run(): Promise<Report> {
  const directory = temporaryDirectory();
  const lines: SlowLine[] = [];
  const nodes: NodeProcess[] = [];
  const start = async (network: string, hasMembers: boolean, roundTripMs?: number): Promise<NodeProcess[]> => {
    const list = writeMembers(directory.path, NAMES);
    const started: { node: NodeProcess; p2pAddress: string }[] = [];
    for (const name of NAMES) {
      const line = roundTripMs === undefined ? undefined : new SlowLine({ roundTripMs });
      if (line !== undefined) lines.push(line);
      const place = await line?.place();
      const folder = `${directory.path}/${network}-${name}`;
      const members = { MEMBERS_LIST: list, MEMBERS_FOLDER: memberFolder(`${folder}-key`, name) };
      const node = await NodeProcess.create(name, folder, {
        ...{ NETWORK_NAME: network, BLOCKCHAIN_DIFFICULTY: '1', NODE_LOG_LEVEL: 'warn' },
        ...(hasMembers ? members : {}),
        ...place?.settings,
      });
      nodes.push(node);
      started.push({ node, p2pAddress: place?.p2pAddress ?? node.p2pAddress });
    }
    for (const { node } of started) node.spawn(started.filter((other) => other.node !== node));
    const [one, two, three] = await Promise.all(started.map(({ node }) => node.ready()));
    await one!.connectedTo(two!, three!);
    await two!.connectedTo(three!);
    // The founders' approvals add blocks, and would delay the first measurements.
    await waitFor('the member list is in the log', async () => {
      const all = await Promise.all(started.map(({ node }) => node.get<Status>('/status')));
      return (
        !hasMembers || all.every(({ memberList, mempool }) => memberList?.version === 1 && mempool.transactions === 0)
      );
    });
    return [one!, two!, three!];
  };
  try {
    const nearMs = await timesToFinal(await start('near', true));
    const farMs = await timesToFinal(await start('far', true, ROUND_TRIP_MS));
    const rates: { near: number[]; plain: number[] } = { near: [], plain: [] };
    const networks = { near: await start('busy', true), plain: await start('plain', false) };
    for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      for (const key of round % 2 === 0 ? (['near', 'plain'] as const) : (['plain', 'near'] as const)) {
        const rate = await rateOf(networks[key]);
        if (round >= 0) rates[key].push(rate);
      }
    }
    const [withMembers, without] = [median(rates.near), median(rates.plain)];
    // Round by round: the speed of a shared machine drifts by more than members cost.
    const ratio = median(rates.near.map((rate, round) => rate / rates.plain[round]!));
    const far = median(farMs);
    return {
      name: `three members: POST /mine sent -> final on all three, ${BLOCKS} blocks; medians of ${ROUNDS} rounds of ${POSTS} posts`,
      rows: [
        { label: 'final on one machine, median', value: median(nearMs), unit: 'ms', limit: 100 },
        { label: 'final on one machine, p95', value: percentile(nearMs, 0.95), unit: 'ms' },
        {
          label: `final over lines with a round trip of ${ROUND_TRIP_MS} ms, median`,
          value: far,
          unit: 'ms',
          ratio: far / ROUND_TRIP_MS,
          limit: 5 * ROUND_TRIP_MS,
        },
        { label: 'posts without members (baseline)', value: without, unit: 'posts/s' },
        { label: 'posts with members', value: withMembers, unit: 'posts/s', ratio },
        { label: 'posts that members cost', value: 100 * (1 - ratio), unit: '%', limit: 10 },
      ],
    };
  } finally {
    for (const line of lines) line.close();
    await Promise.all(
      nodes.filter(({ exit, pid }) => exit === null && pid !== undefined).map((node) => node.kill('SIGKILL')),
    );
    directory.remove();
  }
}

/** Each block is mined once the one before is final everywhere. */
async function timesToFinal(nodes: readonly NodeProcess[]): Promise<number[]> {
  const clients = await Promise.all(nodes.map(({ url }) => EventClient.open(url)));
  const times: number[] = [];
  const { height: start } = await nodes[0]!.get<Status>('/status');
  // The first ten warm the code up.
  for (let height = start + 1; height <= start + BLOCKS + 10; height++) {
    // The network rests: only under load do rounds wait for each other.
    await sleep(PAUSE_MS);
    const startMs = performance.now();
    const final = Promise.all(clients.map((client) => finalAt(client, height)));
    await nodes[0]!.post('/mine', {});
    const lastMs = Math.max(...(await final));
    if (height > start + 10) times.push(lastMs - startMs);
  }
  for (const client of clients) client.close();
  return times;
}

function finalAt(client: EventClient, height: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const tooLate = setTimeout(() => reject(new Error(`block ${height} is not final after 30 s`)), 30_000);
    const look = (): void => {
      if ((client.of('final').at(-1)?.block.height ?? 0) < height) return;
      clearTimeout(tooLate);
      client.response.off('data', look);
      resolve(performance.now());
    };
    client.response.on('data', look);
  });
}

let posted = 0;

/** Returns once the network rests again: what it still has to do would slow the one that is measured next. */
async function rateOf(nodes: readonly NodeProcess[]): Promise<number> {
  const bodies = Array.from({ length: POSTS }, () => JSON.stringify({ data: `entry ${posted++}` }));
  const rate = await postRate({ port: nodes[0]!.httpPort, path: '/blocks', status: 202 }, bodies, CONNECTIONS);
  await waitFor('all entries are in blocks, and these are final', async () => {
    const all = await Promise.all(nodes.map((node) => node.get<Status>('/status')));
    return all.every(({ mempool, final, tip }) => mempool.transactions === 0 && (final?.hash ?? tip) === all[0]!.tip);
  });
  return rate;
}
