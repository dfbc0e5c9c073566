import { computed } from '@preact/signals';
import { send } from '../../../page/model/rest.js';
import type { LabCall } from './calls.js';
import { lab, labNodes, labUrl, readLab, runningNodes } from './lab.js';
import TicksWorker from './ticks.ts?worker';

export const LEASE = Math.random().toString(36).slice(2);
/** Whether each route takes a lease. */
const TAKES_LEASE: Readonly<Record<LabCall['route'], boolean>> = {
  'POST /lab/partition': true,
  'POST /lab/links/:id': true,
  'DELETE /lab/links/:id': true,
  'POST /lab/heal': true,
  'POST /lab/reset': true,
  'POST /lab/limit': true,
  'POST /lab/mining': true,
  'POST /lab/nodes/:id/:verb': true,
  'POST /lab/shape': true,
  'POST /lab/shares': true,
  'POST /lab/add': false,
  'POST /lab/chains/:name': false,
  'POST /lab/check': false,
  'POST /lab/leases/:id': false,
  'POST /lab/leases/:id/end': false,
  'POST /lab/leases/:id/own': false,
  'POST /lab/leave': false,
  'POST /lab/new-chain': false,
  'POST /lab/nodes/:id/remove': false,
  'POST /mine': false,
};
let ticks: Worker | undefined;

/** The lease of another tab's lesson, while that owns the lab. */
export const otherLease = computed(() => {
  const lease = lab.value?.owner?.lease;
  return lease === LEASE ? undefined : lease;
});

export const endLease = (id: string): LabCall[] => [
  { node: labUrl(), route: 'POST /lab/leases/:id/end', params: { id } },
];

/** Adds this page's lease to the calls, so that their effects end with the lesson or the page. */
export function leased(calls: readonly LabCall[]): LabCall[] {
  return calls.map((call) => (TAKES_LEASE[call.route] ? { ...call, lease: LEASE } : call));
}

/** While a lesson is open, a node that the reader kills with the lab's own buttons must return with the others. */
export function withLeasedKills(calls: readonly LabCall[]): LabCall[] {
  const isLeased = ({ route }: LabCall): boolean => ticks !== undefined && route === 'POST /lab/nodes/:id/:verb';
  return calls.map((call) => (isLeased(call) ? { ...call, lease: LEASE } : call));
}

/**
 * Starts renewing this page's lease. Each renewal goes to every node last seen running. One node would not be enough,
 * because a page in a hidden tab does not learn when a node goes down. Nor does it learn when the nodes return from a
 * restart, so the renewal goes to all of them if none was running.
 */
export function startLease(): void {
  if (ticks !== undefined) return;
  ticks = new TicksWorker();
  ticks.addEventListener('message', () => {
    const running = runningNodes();
    for (const { url } of running.length > 0 ? running : labNodes.peek()) void renewAt(url).catch(() => undefined);
  });
  addEventListener('pagehide', endWithPage);
}

async function renewAt(url: string): Promise<void> {
  const { owner } = await send(url, 'POST /lab/leases/:id', { params: { id: LEASE } }, { isBackground: true });
  // A hidden tab gets no events.
  if (owner?.lease !== LEASE || owner.isDisturbed) await readLab();
}

/** If this request is lost, the lease expires. Until then, the next page would take it for another tab's lesson. */
function endWithPage(): void {
  const options = { isBackground: true, keepalive: true };
  void send(labUrl(), 'POST /lab/leases/:id/end', { params: { id: LEASE } }, options).catch(() => undefined);
}

/**
 * Stops renewing this page's lease.
 * @returns whether it was being renewed.
 */
export function stopLease(): boolean {
  if (ticks === undefined) return false;
  removeEventListener('pagehide', endWithPage);
  ticks.terminate();
  ticks = undefined;
  return true;
}
