// Finds the processes of a student's program, adds up their CPU time and kills them.
import { execFileSync, spawnSync, type ChildProcess } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { ignoringErrors } from '../../common/ignoring-errors.js';

export const IS_WINDOWS = process.platform === 'win32';
/** Times in /proc are given in these ticks, regardless of the kernel's own tick rate. */
const TICKS_PER_SECOND = 100;

export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** CPU time of the process, including its threads and the children that it has waited for. */
  readonly cpuSeconds: number;
  /** False while the process is running, is waiting for a core or a disk, or is suspended. */
  readonly isAsleep: boolean;
}

export interface Usage {
  readonly cpuSeconds: number;
  readonly isAsleep: boolean;
}

export class CpuMeter {
  #previous = new Map<number, ProcessInfo>();
  #endedSeconds = 0;
  #seconds = 0;

  add(processes: readonly ProcessInfo[]): Usage {
    const current = new Map(processes.map((info) => [info.pid, info]));
    for (const info of this.#previous.values()) {
      // The CPU time of an exited process is added to that of the ancestor that waits for it. If no ancestor is left,
      // the time must be recorded here instead.
      let heir: ProcessInfo | undefined = info;
      while (heir !== undefined && !current.has(heir.pid)) heir = this.#previous.get(heir.parent);
      if (heir === undefined) this.#endedSeconds += info.cpuSeconds;
    }
    this.#previous = current;
    const seconds = processes.reduce((sum, info) => sum + info.cpuSeconds, this.#endedSeconds);
    this.#seconds = Math.max(this.#seconds, seconds);
    return { cpuSeconds: this.#seconds, isAsleep: processes.every((info) => info.isAsleep) };
  }
}

/**
 * Lists the processes in the process group of `leader`, and all of their descendants. On Linux, the list also includes
 * processes whose TMPDIR is `folder`.
 * @returns undefined if processes cannot be listed.
 */
export function processesOf(leader: number, folder: string): ProcessInfo[] | undefined {
  if (IS_WINDOWS) return undefined;
  const all = ignoringErrors(process.platform === 'linux' ? listFromProc : listFromPs);
  if (all === undefined) return undefined;
  const hasFolder = (pid: number): boolean | undefined => readProc(pid, 'environ')?.includes(`TMPDIR=${folder}\0`);
  const found = new Set(all.filter(({ pid, group }) => group === leader || hasFolder(pid)));
  // Add all descendants. Iterating over a Set also visits the items that are added during the loop.
  for (const { pid } of found) for (const info of all) if (info.parent === pid) found.add(info);
  return [...found];
}

/** Leaves out the processes that are older than this one, because they cannot belong to a program that it started. */
function listFromProc(): ProcessInfo[] {
  const pids = readdirSync('/proc').map(Number).filter(Boolean);
  const all = pids.flatMap((pid) => {
    const stat = readProc(pid, 'stat');
    if (stat === undefined) return [];
    // Parse the proc_pid_stat(5) fields after the process name. The name itself can contain any character.
    const [state, parent, group, ...rest] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const cpuSeconds = rest.slice(8, 12).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
    const info = { pid, parent: Number(parent), group: Number(group), cpuSeconds, isAsleep: 'SZ'.includes(state!) };
    return { info, startTick: Number(rest[16]) };
  });
  const ownStartTick = all.find(({ info }) => info.pid === process.pid)?.startTick ?? 0;
  return all.filter(({ startTick }) => startTick >= ownStartTick).map(({ info }) => info);
}

/**
 * Every listing reads a file of every process on the machine. Its size is unknown, so with any other encoding than
 * UTF-8, Node.js would allocate large buffers for each.
 */
function readProc(pid: number, file: 'stat' | 'environ'): string | undefined {
  return ignoringErrors(() => readFileSync(`/proc/${pid}/${file}`, 'utf8'));
}

function listFromPs(): ProcessInfo[] {
  const columns = ['pid', 'ppid', 'pgid', 'state', 'time'].flatMap((name) => ['-o', `${name}=`]);
  const env = { ...process.env, LC_ALL: 'C' };
  return parsePs(execFileSync('ps', ['-A', '-S', ...columns], { encoding: 'utf8', env, timeout: 10_000 }));
}

/** Parses lines that contain a process id, parent, group, state and time ([hours:]minutes:seconds). */
export function parsePs(text: string): ProcessInfo[] {
  return [...text.matchAll(/^ *(\d+) +(\d+) +(\d+) +(\S+) +([\d:.]+) *$/gm)].map(
    ([, pid, parent, group, state, time]) => ({
      pid: Number(pid),
      parent: Number(parent),
      group: Number(group),
      cpuSeconds: time!.split(':').reduce((sum, part) => sum * 60 + Number(part), 0),
      isAsleep: /^[SIZ]/.test(state!),
    }),
  );
}

export function killAll({ pid, exitCode }: ChildProcess, folder: string): void {
  // Windows quickly reuses the id of an exited process, so killing by that id could hit an unrelated one.
  if (pid === undefined || (IS_WINDOWS && exitCode !== null)) return;
  if (IS_WINDOWS) return void spawnSync('taskkill', ['/pid', String(pid), '/t', '/f']);
  const processes = processesOf(pid, folder) ?? [];
  ignoringErrors(() => process.kill(-pid, 'SIGKILL'));
  if (processes.length === 0) return;
  // List the processes again to catch any that were started in the meantime.
  for (const info of [...processes, ...(processesOf(pid, folder) ?? [])])
    ignoringErrors(() => process.kill(info.pid, 'SIGKILL'));
}
