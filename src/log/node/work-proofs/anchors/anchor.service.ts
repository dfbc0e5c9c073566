import { activeAncestor } from '../../../../node/core/chain/rest/active-ancestor.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock, Timer } from '../../../../node/base/common/time/clock.js';
import type { Service } from '../../../../node/base/common/lifecycle.js';
import type { Faults } from '../../../../node/base/common/faults.js';
import { HttpProblem } from '../../../../node/base/common/http/http-problem.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import type { Turns } from '../../../../node/base/common/time/turns.js';
import { hasNewEntries } from '../has-new-entries.js';
import type { KnownPath } from '../../../../consensus/proofs/bitcoin/ots-file.js';
import { bitcoinTimeOf } from '../../../../consensus/proofs/bitcoin/ots-proof.js';
import { bitcoinInWords } from '../../../../consensus/proofs/work/words.js';
import type { Anchor, AnchorStore } from './anchors.store.js';
import type { BlockHashTree } from './block-hash-tree.js';
import { CalendarError, type Calendar } from './calendar.js';

const PERIOD_MS = 3_600_000;
/** Delay before the first run, which lets a starting node fetch the blocks that it missed. */
const FIRST_MS = 60_000;
/**
 * Limits on one pass that asks the calendars about pending anchors: the number of anchors, and the approximate
 * duration. A pass goes from newer to older anchors, and the next pass continues where it stopped.
 */
const MAX_OPEN = 48;
const MAX_PASS_MS = 20_000;
/**
 * An anchor is complete once one calendar has committed it to Bitcoin. The other calendars are still polled until the
 * anchor is this old.
 */
const FOLLOW_UP_TIMEOUT_MS = 7 * 86_400_000;

interface AnchorServiceDeps {
  readonly chain: Pick<ChainService, 'tip' | 'node' | 'nodeAt' | 'isActive' | 'blocks'>;
  readonly store: AnchorStore;
  readonly tree: BlockHashTree;
  readonly calendars: readonly Calendar[];
  readonly clock: Clock;
  readonly turns: Turns;
  readonly log: Logger;
  readonly faults: Pick<Faults, 'report'>;
}

/**
 * Submits a hash over all blocks to the calendars in `anchor.calendars`, and later fetches their Bitcoin attestations.
 */
export class AnchorService implements Service {
  readonly #deps: AnchorServiceDeps;
  readonly #end = new AbortController();
  /** Calendars whose last request failed. */
  readonly #failing = new Set<Calendar>();
  /**
   * Where the next follow-up pass resumes: it checks only anchors submitted before this time, in milliseconds since the
   * epoch. Infinity makes it start again at the newest anchor.
   */
  #followedToMs = Infinity;
  #timer: Timer | undefined;
  #submitting: Promise<Anchor> | undefined;
  #following: Promise<void> | undefined;

  constructor(deps: AnchorServiceDeps) {
    this.#deps = deps;
  }

  start(): void {
    if (this.#deps.calendars.length > 0) this.#wakeIn(FIRST_MS);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#end.abort();
  }

  /**
   * Anchors all blocks up to the tip, unless they are already anchored. Then asks the calendars whether pending anchors
   * have reached Bitcoin.
   * @throws HttpProblem 409 `no-calendars`, 502 `calendars-failed`.
   */
  async anchor(): Promise<Anchor> {
    // Wait for a submission in progress instead of sharing its result, because it may have started with an older tip.
    await this.#submitting?.catch(() => undefined);
    const { hash } = await (this.#submitting ??= this.#submit().finally(() => (this.#submitting = undefined)));
    await this.followUp();
    return this.#deps.store.get(hash)!;
  }

  /** Asks the calendars whether their pending attestations have reached Bitcoin. */
  followUp(): Promise<void> {
    return (this.#following ??= this.#followAll().finally(() => (this.#following = undefined)));
  }

  /** Runs the hourly job: creates an anchor if one is due, and follows up pending anchors. */
  async wake(): Promise<void> {
    try {
      if (await this.#isDue()) await this.anchor();
      else await this.followUp();
    } catch (error) {
      // An HttpProblem here means that the calendars failed, which has already been logged.
      if (!this.#end.signal.aborted && !(error instanceof HttpProblem)) this.#deps.faults.report(error as Error);
    }
  }

  #wakeIn(delayMs: number): void {
    if (this.#end.signal.aborted) return;
    this.#timer = this.#deps.clock.after(delayMs, () => void this.wake().then(() => this.#wakeIn(PERIOD_MS)));
  }

  async #isDue(): Promise<boolean> {
    const { store, chain, clock, turns } = this.#deps;
    const [last] = store.newest(1);
    // If the clock was set back, the elapsed time is negative. Math.abs keeps that from delaying the next anchor.
    if (last !== undefined && Math.abs(clock.nowMs() - last.submittedMs) < PERIOD_MS - FIRST_MS) return false;
    const anchored = last && chain.node(last.hash);
    const height = anchored === undefined ? 0 : activeAncestor(chain, anchored).height;
    return hasNewEntries(chain, height + 1, chain.tip.height, turns);
  }

  async #submit(): Promise<Anchor> {
    const { chain, store, tree, calendars, clock, log } = this.#deps;
    if (calendars.length === 0) {
      throw new HttpProblem(
        409,
        'no-calendars',
        'this node creates no anchors: set anchor.calendars and restart the node',
      );
    }
    const { tip } = chain;
    const known = store.get(tip.hash);
    if (known !== undefined) return known;
    const root = await tree.root(tip, this.#end.signal);
    const answers = await Promise.all(
      calendars.map((calendar) => this.#request(calendar, () => calendar.submit(root, this.#end.signal))),
    );
    this.#end.signal.throwIfAborted();
    const paths = answers.flatMap((answer) => (answer instanceof CalendarError ? [] : [answer]));
    if (paths.length === 0) {
      const reasons = answers.map((answer, at) => `${calendars[at]!.origin} ${(answer as CalendarError).message}`);
      throw new HttpProblem(
        502,
        'calendars-failed',
        `no calendar accepted the hash: ${reasons.join('; ')}; try again later`,
      );
    }
    const { height, hash } = tip;
    const anchor = { height, hash, submittedMs: clock.nowMs(), root, paths };
    store.save(anchor);
    log.info({ height, hash }, `Block ${height} anchored at ${paths.length} of ${calendars.length} calendars`);
    return anchor;
  }

  async #followAll(): Promise<void> {
    const { store, clock, log } = this.#deps;
    const endMs = clock.monotonicMs() + MAX_PASS_MS;
    const silent = new Set<Calendar>();
    const anchors = store.open(clock.nowMs() - FOLLOW_UP_TIMEOUT_MS, this.#followedToMs, MAX_OPEN);
    for (const anchor of anchors) {
      if (clock.monotonicMs() > endMs) return;
      this.#followedToMs = anchor.submittedMs;
      const paths = await Promise.all(anchor.paths.map((path) => this.#follow(anchor.root, path, silent)));
      if (this.#end.signal.aborted) return;
      if (paths.every((found) => found === undefined)) continue;
      const now = { ...anchor, paths: paths.flatMap((found, at) => found ?? [anchor.paths[at]!]) };
      store.save(now);
      const { height, hash } = anchor;
      log.info({ height, hash }, `The anchor of block ${height} is ${bitcoinInWords(bitcoinTimeOf(now.paths))}`);
    }
    if (anchors.length < MAX_OPEN) this.#followedToMs = Infinity;
  }

  /**
   * Tries to complete a pending path. Returns undefined if nothing has changed.
   * @param silent calendars that have failed in this pass and are skipped.
   */
  async #follow(root: Buffer, path: KnownPath, silent: Set<Calendar>): Promise<KnownPath[] | undefined> {
    const { attestation } = path;
    if (attestation.kind !== 'pending') return undefined;
    // The attestation's URI is untrusted, so only configured calendars are contacted.
    const calendar = this.#deps.calendars.find((each) => each.isAt(attestation.uri));
    if (calendar === undefined || silent.has(calendar)) return undefined;
    const found = await this.#request(calendar, () => calendar.complete(root, path, this.#end.signal));
    if (!(found instanceof CalendarError)) return found;
    silent.add(calendar);
    return undefined;
  }

  /** Sends a request to a calendar. Logs only the first of consecutive failures, and the recovery. */
  async #request<T>(calendar: Calendar, request: () => Promise<T>): Promise<T | CalendarError> {
    const { log } = this.#deps;
    try {
      const answer = await request();
      if (this.#failing.delete(calendar)) log.info(`Calendar ${calendar.origin} is responding again`);
      return answer;
    } catch (error) {
      if (!(error instanceof CalendarError)) throw error;
      if (!this.#end.signal.aborted && !this.#failing.has(calendar)) {
        this.#failing.add(calendar);
        log.warn(`Calendar ${calendar.origin} ${error.message}; the node retries once an hour`);
      }
      return error;
    }
  }
}
