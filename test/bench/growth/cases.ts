import { cpSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { median, type Row } from '../report.js';
import { peakMiB, privateMiB } from '../resident-memory.js';
import { STAMPED_FILE, secondsSince, type LongLog, type Usage } from './long-log.js';

/** The memory limit of the supplied Compose file. */
const LIMIT_MIB = 512;
const STARTS = 5;
/** Memory is read this long after the node is ready, so that it includes the work that a start leaves for later. */
const SETTLE_MS = 1_000;

export interface Start {
  readonly ms: number;
  readonly privateMiB: number;
}

function peakRow(log: LongLog, what: string, { seconds, peakMiB: value }: Usage): Row {
  const note = `${seconds.toFixed(1)} s`;
  return { label: `${log.blocks} blocks: ${what}, peak`, value, unit: 'MiB', limit: LIMIT_MIB, note };
}

/** Starts the member on a database that lacks the newer tables, and waits until it has filled them. */
export async function upgrade(log: LongLog): Promise<Row[]> {
  log.dropNewTables();
  const startMs = performance.now();
  const node = await log.startMember();
  const readySeconds = secondsSince(startMs);
  await log.until('the migration is complete', () => log.isMigrated);
  const seconds = secondsSince(startMs);
  await log.writeFinal(node);
  return [
    { label: `${log.blocks} blocks: first start on data of 0.3.0, until ready`, value: readySeconds, unit: 's' },
    peakRow(log, 'the whole migration', { seconds, peakMiB: peakMiB(node.pid!) }),
    { label: `${log.blocks} blocks: disk per block`, value: statSync(log.databaseFile).size / log.blocks, unit: 'B' },
  ];
}

/** Starts the members in turns, because the speed of a shared machine drifts. Returns the medians for each. */
export async function starts(logs: readonly LongLog[]): Promise<Map<LongLog, Start>> {
  const samples = new Map(logs.map((log) => [log, [] as Start[]]));
  for (let round = 0; round < STARTS; round++) {
    for (const [log, taken] of samples) {
      const startMs = performance.now();
      const node = await log.startMember();
      const ms = performance.now() - startMs;
      await sleep(SETTLE_MS);
      taken.push({ ms, privateMiB: privateMiB(node.pid!) });
      await log.stop();
    }
  }
  const mediansOf = (taken: readonly Start[]): Start => ({
    ms: median(taken.map((one) => one.ms)),
    privateMiB: median(taken.map((one) => one.privateMiB)),
  });
  return new Map([...samples].map(([log, taken]) => [log, mediansOf(taken)]));
}

export async function firstEntry(log: LongLog): Promise<Row[]> {
  const node = await log.startMember();
  const startMs = performance.now();
  await log.writeFinal(node);
  const finalMs = performance.now() - startMs;
  const out = join(log.scratch, 'first.tlog-proof');
  const { seconds } = await log.command(['proof', log.firstEntry, '--format', 'tlog', '--url', node.url, '--out', out]);
  await log.command(['verify', out, '--members', 'members.txt']);
  return [
    { label: `${log.blocks} blocks: first write after a start, until final`, value: finalMs, unit: 'ms' },
    peakRow(log, 'node that proves its first entry', { seconds, peakMiB: peakMiB(node.pid!) }),
  ];
}

export function proof(log: LongLog): Promise<Row[]> {
  return askNode(log, 'default proof', ['proof', log.firstEntry, '--out', join(log.scratch, 'proof.json')]);
}

export function stamp(log: LongLog): Promise<Row[]> {
  return askNode(log, 'stamp of an old file', ['stamp', STAMPED_FILE, '--out', join(log.scratch, 'stamp.ots')]);
}

async function askNode(log: LongLog, what: string, args: readonly string[]): Promise<Row[]> {
  const node = await log.startMember();
  const usage = await log.command([...args, '--url', node.url]);
  return [
    peakRow(log, `${what}, command`, usage),
    peakRow(log, `${what}, node`, { ...usage, peakMiB: peakMiB(node.pid!) }),
  ];
}

/** Makes a plan but does not install it, so that the chain can be used again. */
export async function recover(log: LongLog): Promise<Row[]> {
  const plan = ['--before', String(log.blocks), '--out', join(log.scratch, 'recovery.json'), '--yes'];
  return [peakRow(log, 'member recover', await log.command(['member', 'recover', ...plan]))];
}

export async function backup(log: LongLog): Promise<Row[]> {
  const file = join(log.scratch, 'backup.db');
  return [
    peakRow(log, 'backup', await log.command(['backup', file])),
    peakRow(log, 'restore', await log.command(['restore', file], join(log.scratch, 'restored'))),
  ];
}

export async function checkData(log: LongLog): Promise<Row[]> {
  return [peakRow(log, 'check-data', await log.command(['check-data']))];
}

/** Works on a copy, because a node would afterwards have to derive its log and its history index again. */
export async function reindex(log: LongLog): Promise<Row[]> {
  const copy = join(log.scratch, 'copy');
  cpSync(dirname(log.databaseFile), copy, { recursive: true });
  return [peakRow(log, 'reindex', await log.command(['reindex'], copy))];
}

export async function joining(log: LongLog): Promise<Row[]> {
  const member = await log.startMember();
  await log.writeFinal(member);
  const usage = await log.join(member);
  return [
    peakRow(log, 'a node that joins', usage),
    peakRow(log, 'the member that serves it', { ...usage, peakMiB: peakMiB(member.pid!) }),
  ];
}
