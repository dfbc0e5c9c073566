import type { Clock, Timer } from '../../../node/base/common/time/clock.js';
import type { Setting } from './lab-state.js';
import { Leases } from './leases.js';

/** Settings that have ended by themselves. */
export interface Ending {
  readonly kind: 'expiry' | 'end-of-lease';
  readonly settings: readonly Setting[];
  readonly lease?: string;
}

interface Entry {
  setting: Setting;
  readonly end: { readonly atMs: number; readonly timer: Timer } | undefined;
}

/** A fault replaces the earlier one for good, even if it has a lease. */
const FAULTS = new Set<Setting['subject']>(['partition', 'link', 'down']);

/**
 * Stores settings, and ends them on time. A setting with a lease hides the lasting one until the lease ends, so each
 * node and subject has at most two.
 */
export class SettingList {
  readonly leases: Leases;
  #entries: Entry[] = [];

  constructor(
    private readonly clock: Clock,
    private readonly ended: (ending: Ending) => void,
  ) {
    this.leases = new Leases(clock, (lease) =>
      ended({ kind: 'end-of-lease', lease, settings: this.drop((setting) => setting.lease === lease) }),
    );
  }

  /** Returns the settings of this node and those that concern all nodes, oldest first. */
  of(nodeId: string): Setting[] {
    return this.#entries
      .filter(({ setting }) => (setting.nodeId ?? nodeId) === nodeId)
      .map(({ setting, end }) => (end ? { ...setting, msLeft: end.atMs - this.clock.monotonicMs() } : setting));
  }

  /** @param seconds the time after which the setting ends by itself. */
  add(setting: Setting, seconds?: number): void {
    const isForGood = setting.lease === undefined || FAULTS.has(setting.subject);
    this.drop((old) => keyOf(old) === keyOf(setting) && (isForGood || old.lease !== undefined));
    const expire = (): void => this.ended({ kind: 'expiry', settings: this.drop((one) => one === entry.setting) });
    const end =
      seconds === undefined
        ? undefined
        : { atMs: this.clock.monotonicMs() + seconds * 1000, timer: this.clock.after(seconds * 1000, expire) };
    const entry: Entry = { setting, end };
    this.#entries.push(entry);
  }

  /** Changes settings without changing their ends. */
  edit(change: (setting: Setting) => Setting): void {
    for (const entry of this.#entries) entry.setting = change(entry.setting);
  }

  /** @returns the settings that it has dropped. */
  drop(isDropped: (setting: Setting) => boolean): Setting[] {
    const dropped = this.#entries.filter(({ setting }) => isDropped(setting));
    for (const { end } of dropped) end?.timer.cancel();
    this.#entries = this.#entries.filter((entry) => !dropped.includes(entry));
    return dropped.map(({ setting }) => setting);
  }
}

function keyOf({ nodeId, subject, value }: Setting): string {
  return JSON.stringify([nodeId, subject, subject === 'link' && value.peerId]);
}
