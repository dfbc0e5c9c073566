// All figures are in MiB, and need Linux.
import { readFileSync } from 'node:fs';

/** Physical memory that a process occupies. */
export function residentMiB(pid: number): number {
  return statusMiB(pid, 'VmRSS');
}

/** Resident memory without mapped files, which the kernel can reclaim. */
export function privateMiB(pid: number): number {
  return statusMiB(pid, 'RssAnon');
}

/** The highest resident memory so far. NaN once the process is ending. */
export function peakMiB(pid: number): number {
  return statusMiB(pid, 'VmHWM');
}

function statusMiB(pid: number, field: string): number {
  return Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
}
