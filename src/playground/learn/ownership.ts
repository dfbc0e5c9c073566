// One lesson at a time owns the lab. The lab notes every change that is not the owner's, so a chapter knows whether its
// conclusion still holds.
import { computed, signal } from '@preact/signals';
import { lab, labs, labUrl } from '../lab/page/lab.js';
import { endLease, LEASE, startLease, stopLease } from '../lab/page/lease.js';
import { perform } from '../lab/page/send-calls.js';

interface Claim {
  readonly atMs: number;
  readonly isInCluster: boolean;
  /** Whether the chapter relies on the lab's state already. */
  readonly isStrict: boolean;
}

const claim = signal<Claim | undefined>(undefined);

/** Why the chapter cannot go on. */
export const upset = computed<'takenOver' | 'changed' | undefined>(() => {
  const { atMs = Infinity, isInCluster, isStrict } = claim.value ?? {};
  const views = [...labs.value.values()];
  const isLabDown = views.every((view) => view.isLabDown);
  const owners = views
    // A starting node may not have heard from its cluster yet.
    .filter(({ readAtMs, cluster }) => readAtMs > atMs && (!isInCluster || cluster !== null || isLabDown))
    .map(({ owner }) => owner);
  if (owners.some((owner) => owner !== undefined && owner.lease !== LEASE)) return 'takenOver';
  return isStrict && owners.some((owner) => owner?.isDisturbed !== false) ? 'changed' : undefined;
});

/**
 * Makes this page the owner, which ends another tab's lesson.
 * @throws MinichainError
 */
export async function takeLab({ isStrict }: Pick<Claim, 'isStrict'>): Promise<void> {
  claim.value = undefined;
  startLease();
  await perform([{ node: labUrl(), route: 'POST /lab/leases/:id/own', params: { id: LEASE } }]);
  claim.value = { atMs: Date.now(), isInCluster: lab.peek()?.cluster != null, isStrict };
}

/** Between two chapters, only another lesson matters. */
export function tolerateChanges(): void {
  claim.value &&= { ...claim.value, isStrict: false };
}

/** Undoes what this page's lesson has changed in the lab, and nothing else. Never rejects. */
export async function releaseLab(): Promise<void> {
  claim.value = undefined;
  if (stopLease()) await perform(endLease(LEASE)).catch(() => undefined);
}
