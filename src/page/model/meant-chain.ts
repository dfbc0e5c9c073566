// A write of the page names the chain that it is meant for, and a node that runs another chain refuses it. It also says
// whether it belongs to a lesson, because any other write makes a lesson's chain the reader's.
import { computed, signal } from '@preact/signals';
import type { Fetch } from '../../client/http/http.js';
import { GENESIS_HEADER } from '../../common/genesis-header.js';
import { LESSON_HEADER } from '../../common/lesson-headers.js';
import { home } from './node-states.js';
import { plug } from './plug.js';

export const shownGenesis = computed(() => home.value?.status?.genesis);

const pinned = signal<string | undefined>(undefined);

/** Makes all writes name the chain that the page shows now, whatever it shows later. */
export function pinChain(): void {
  pinned.value = shownGenesis.peek();
}

export function unpinChain(): void {
  pinned.value = undefined;
}

export const hasLeftPinnedChain = computed(() => pinned.value !== undefined && pinned.value !== shownGenesis.value);

/** @param isBackground whether the write also happens in a hidden tab, which may still show a chain that is gone. */
export function meantGenesis(isBackground: boolean): string | undefined {
  return pinned.peek() ?? (isBackground ? undefined : shownGenesis.peek());
}

const departures = signal(0);

/** Disables the forms during work that leads up to a change of chain. */
export async function whileLeavingChain(work: Promise<void>): Promise<void> {
  departures.value += 1;
  await work.finally(() => (departures.value -= 1));
}

/** Whether a write would go to a chain that the nodes are leaving, whoever has asked them to. */
export const isChainChanging = computed(() => {
  const { isSwitching, isChainStarting } = plug.value;
  return departures.value > 0 || isSwitching?.value === true || isChainStarting?.value === true;
});

const isLessonOpen = signal(false);

export function setLessonOpen(isOpen: boolean): void {
  isLessonOpen.value = isOpen;
}

/** A lesson's last requests may go out while it leaves its chain. The forms are disabled then. */
const isWritingForLesson = computed(
  () => isLessonOpen.value || departures.value > 0 || plug.value.isInSandbox?.value === true,
);

/** Whether what the reader posts now will be deleted with the chain of a lesson or of the sandbox. */
export const isPracticeChain = computed(() => isWritingForLesson.value && plug.value.isLessonChain?.value === true);

const respondedAtMs = new Map<string, number>();

export function hasRespondedSince(node: string, ms: number): boolean {
  return (respondedAtMs.get(node) ?? -Infinity) > ms;
}

/** Returns the `fetch` for requests to this node. With `genesis`, its writes name that chain. */
export function fetchFor(node: string, genesis?: string, keepalive = false): Fetch {
  return async (url, init) => {
    const headers = { ...init.headers, ...(init.method !== 'GET' && headersOfWrite(genesis)) };
    const response = await fetch(url, { ...init, headers, keepalive });
    // A relay responds with an error for a node that is silent.
    if (response.ok) respondedAtMs.set(node, performance.now());
    return response;
  };
}

function headersOfWrite(genesis: string | undefined): Record<string, string> {
  return {
    ...(genesis !== undefined && { [GENESIS_HEADER]: genesis }),
    ...(isWritingForLesson.peek() && { [LESSON_HEADER]: '1' }),
  };
}
