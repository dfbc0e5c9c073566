import type { NodeProcess, Settings } from '../support/node-process.js';
import { NodeProcesses } from '../support/process-network.js';
import { SlowLink } from '../support/slow-link.js';
import { cpuMsOf } from './contenders/writers.js';
import { unlessInterrupted } from './interruption.js';
import { median, type Report, type Row } from './report.js';

const ROUND_TRIPS_MS = [0, 50, 100, 250];
const ROUNDS = 3;
export const SETTINGS = { BLOCKCHAIN_AUTO_MINE: 'false', BLOCKCHAIN_DIFFICULTY: '0', NODE_LOG_LEVEL: 'warn' };
/** Chains to sync. Large blocks test the use of the link's bandwidth; empty blocks test the number of round trips. */
const CHAINS = [
  { label: 'blocks of 100 kB', blocks: 200, entries: 6 },
  { label: 'empty blocks', blocks: 10_000, entries: 0 },
];
const ENTRY_BYTES = 16_000;

/** Measures how fast a new node syncs at various round-trip times, compared with a link without delay. */
export async function run(): Promise<Report> {
  const processes = new NodeProcesses(SETTINGS);
  let created = 0;
  const create = (settings: Settings): Promise<NodeProcess> => processes.create(`node-${created++}`, settings);
  const links = ROUND_TRIPS_MS.map((roundTripMs) => new SlowLink({ roundTripMs }));
  try {
    return await unlessInterrupted(async (signal) => {
      const rows: Row[] = [];
      for (const chain of CHAINS) {
        const rates = ROUND_TRIPS_MS.map((): number[] => []);
        const source = await create({});
        await source.spawn().ready();
        await fill(source, chain.blocks, chain.entries);
        for (let round = 0; round < ROUNDS; round++) {
          for (const [index, link] of links.entries()) {
            signal.throwIfAborted();
            const joiner = await create((await link.reserveAddress()).settings);
            const { seconds } = await join(joiner, await link.to(source.p2pPort), chain.blocks);
            rates[index]!.push(chain.blocks / seconds);
          }
        }
        await source.kill('SIGKILL');
        const near = median(rates[0]!);
        for (const [index, roundTripMs] of ROUND_TRIPS_MS.entries()) {
          const value = median(rates[index]!);
          const label = `${chain.label}, round trip ${roundTripMs} ms${index === 0 ? ' (baseline)' : ''}`;
          rows.push({ label, value, unit: 'blocks/s', ...(index > 0 && { ratio: value / near }) });
        }
      }
      return { name: `a late joiner, medians of ${ROUNDS} rounds, from its first block to its last`, rows };
    });
  } finally {
    for (const link of links) link.close();
    await processes.stop();
  }
}

export async function fill(source: NodeProcess, blocks: number, entries: number): Promise<void> {
  const blocksPerRequest = entries === 0 ? 500 : 1;
  for (let block = 0; block < blocks; block += blocksPerRequest) {
    if (entries > 0) {
      const data = Array.from({ length: entries }, (_, n) => `${block} ${n} `.padEnd(ENTRY_BYTES, 'x'));
      await source.post('/blocks', { data });
    }
    await source.post('/mine', { blocks: blocksPerRequest });
  }
}

/** Starts `joiner`, and returns its wall and CPU time from its first session until it has all blocks. */
export async function join(
  joiner: NodeProcess,
  source: { readonly p2pAddress: string },
  blocks: number,
): Promise<{ seconds: number; cpuMs: number }> {
  joiner.spawn([source]);
  let start: { atMs: number; cpuMs: number } | undefined;
  for (;;) {
    const status = await joiner.get<{ height: number; peers: { connected: number } }>('/status').catch(() => undefined);
    if (status !== undefined && status.peers.connected > 0)
      start ??= { atMs: performance.now(), cpuMs: cpuMsOf([joiner.pid!]) };
    if (status?.height === blocks) break;
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  const seconds = (performance.now() - start!.atMs) / 1_000;
  const cpuMs = cpuMsOf([joiner.pid!]) - start!.cpuMs;
  await joiner.kill('SIGKILL');
  return { seconds, cpuMs };
}
