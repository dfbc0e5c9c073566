import { send } from '../../../page/model/rest.js';
import type { LabCall } from './calls.js';
import { runningNodes } from './lab.js';
import TicksWorker from './ticks.ts?worker';

const LEASE = Math.random().toString(36).slice(2);
const LEASABLE: ReadonlySet<LabCall['route']> = new Set([
  'POST /lab/partition',
  'POST /lab/links/:id',
  'DELETE /lab/links/:id',
  'POST /lab/limit',
  'POST /lab/mining',
  'POST /lab/nodes/:id/:verb',
  'POST /lab/shape',
  'POST /lab/shares',
]);
let ticks: Worker | undefined;

/** Adds this page's lease to the calls, so that their effects end soon after the page is closed. */
export function leased(calls: readonly LabCall[]): LabCall[] {
  return calls.map((call) => (LEASABLE.has(call.route) ? { ...call, lease: LEASE } : call));
}

/** While a lesson is open, a node that the reader kills with the lab's own buttons must return with the others. */
export function withLeasedKills(calls: readonly LabCall[]): LabCall[] {
  const isLeased = ({ route }: LabCall): boolean => ticks !== undefined && route === 'POST /lab/nodes/:id/:verb';
  return calls.map((call) => (isLeased(call) ? { ...call, lease: LEASE } : call));
}

/**
 * Starts renewing this page's lease. Each renewal goes to every node last seen running. One node would not be enough,
 * because a page in a hidden tab does not learn when a node goes down.
 */
export function startLease(): void {
  if (ticks !== undefined) return;
  ticks = new TicksWorker();
  ticks.addEventListener('message', () => {
    for (const { url } of runningNodes())
      void send(url, 'POST /lab/leases/:id', { params: { id: LEASE } }, { isBackground: true }).catch(() => undefined);
  });
}

/**
 * Stops renewing this page's lease.
 * @returns whether it was being renewed.
 */
export function stopLease(): boolean {
  const wasHere = ticks !== undefined;
  ticks?.terminate();
  ticks = undefined;
  return wasHere;
}
