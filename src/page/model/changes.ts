// Counters that tell a part of the page to read its state again.
import { signal, type ReadonlySignal } from '@preact/signals';

const counters = {
  home: signal(0),
  chain: signal(0),
  snapshots: signal(0),
  lab: signal(0),
  class: signal(0),
  messages: signal(0),
};

/** Incremented when the home node's state is fetched again, which may mean that it has restarted or been replaced. */
export const homeRestarts: ReadonlySignal<number> = counters.home;
/** Incremented when the page drops the home node's blocks, because the node may have another chain now. */
export const chainChanges: ReadonlySignal<number> = counters.chain;
/** Incremented when any node's state is fetched again. The node may have restarted, or the page missed its events. */
export const snapshots: ReadonlySignal<number> = counters.snapshots;
export const labChanges: ReadonlySignal<number> = counters.lab;
export const classChanges: ReadonlySignal<number> = counters.class;
export const messageChanges: ReadonlySignal<number> = counters.messages;

export function noteChange(subject: keyof typeof counters): void {
  counters[subject].value += 1;
}
