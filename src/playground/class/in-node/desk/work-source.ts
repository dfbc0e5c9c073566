import { BoundedMap } from '../../../../node/base/common/limits/bounded-map.js';
import type { Clock, Timer } from '../../../../node/base/common/time/clock.js';
import type { TemplateSource } from '../../../../node/core/miner/block-template.js';
import { workOfTemplate, type Work } from './work.js';

/** Work is renewed at this interval, because the miners' difficulties and the header's timestamp depend on the time. */
const RENEW_MS = 4_000;
const BUSY_MS = 5;
/**
 * Maximum number of pieces of work kept per tip. Older work stays valid because a miner may be a few seconds behind.
 */
const MAX_WORKS = 16;
/** Ids begin at "1000" in base 36, so that a miner that sends the height instead does not name older work. */
const FIRST_ID = 36 ** 3;

interface WorkSourceDeps {
  readonly templates: TemplateSource;
  readonly clock: Clock;
  readonly isWanted: () => boolean;
  /** Called when all previously issued work becomes stale. */
  readonly onStale: () => void;
  readonly onWork: (work: Work) => void;
  readonly onFault: (error: Error) => void;
}

export class WorkSource {
  #works = new BoundedMap<string, Work>(MAX_WORKS);
  /** Work that builds on the previous tip. Shares found for it still count towards a miner's measured speed. */
  #late = new BoundedMap<string, Work>(MAX_WORKS);
  #latest: Work | undefined;
  #next: { readonly dueMs: number; readonly timer: Timer } | undefined;
  #isMaking = false;
  #nextId = FIRST_ID;

  constructor(private readonly deps: WorkSourceDeps) {}

  get latest(): Work | undefined {
    return this.#latest;
  }

  /** Looks up work on the current or the previous tip. */
  withId(id: string): Work | undefined {
    return this.#works.get(id) ?? this.#late.get(id);
  }

  /** Reports whether work with this id has ever been issued, even if it has expired since. */
  hasIssued(id: string): boolean {
    return /^[1-9a-z][0-9a-z]{3,}$/.test(id) && Number.parseInt(id, 36) < this.#nextId;
  }

  /** Schedules new work after `delayMs`, unless new work is already due sooner. */
  renewIn(delayMs: number): void {
    const { clock, isWanted } = this.deps;
    if (!isWanted()) return;
    const dueMs = clock.monotonicMs() + delayMs;
    if (this.#next !== undefined && this.#next.dueMs <= dueMs) return;
    this.#next?.timer.cancel();
    this.#next = { dueMs, timer: clock.after(delayMs, () => void this.#renew()) };
  }

  /** Withdraws the current work. None is created until the next call to `renewIn`. */
  stop(): void {
    this.#next?.timer.cancel();
    this.#next = undefined;
    this.#forget();
  }

  async #renew(): Promise<void> {
    this.#next = undefined;
    if (this.#isMaking) return this.renewIn(BUSY_MS);
    this.#isMaking = true;
    try {
      const { templates } = this.deps;
      const template = templates.build(await templates.chooseEntries());
      if (this.deps.isWanted()) this.#issue(workOfTemplate((this.#nextId++).toString(36), template));
    } catch (error) {
      this.deps.onFault(error as Error);
    }
    this.#isMaking = false;
    this.renewIn(RENEW_MS);
  }

  #issue(work: Work): void {
    if (work.parent !== this.#latest?.parent) this.#forget();
    this.#works.set(work.id, work);
    this.#latest = work;
    this.deps.onWork(work);
  }

  #forget(): void {
    this.#latest = undefined;
    [this.#late, this.#works] = [this.#works, new BoundedMap(MAX_WORKS)];
    this.deps.onStale();
  }
}
