// One experiment: a ring with one delay, a test block that measures that delay, and then a race of all nodes.
import { signal } from '@preact/signals';
import { pause } from '../../../client/http/retry.js';
import { t } from '../../../page/model/format.js';
import { blocks } from '../../../page/model/network.js';
import { labNodes, runningNodes } from '../../lab/page/lab.js';
import { hideReplay } from '../../map/page/use-replay.js';
import type { Fact } from '../chapter.js';
import { followed } from '../facts.js';
import { mineLike } from '../set-up.js';
import { waitUntil } from '../watched-step.js';
import { bestOf, branchOf, isTie, mineAt } from '../world.js';
import { answerOf } from './answer-of.js';
import { readTally } from './read-tally.js';
import { miningMs, watchRests, type Rest } from './rests.js';
import { giveShape } from './shapes.js';
import { estimatedPercent, tallyOf, type Tally } from './stale-share.js';

export const LINK_MS = { short: 20, long: 300 } as const;
export type Delay = keyof typeof LINK_MS;

export const RUN_BLOCKS = 30;
const SECONDS_PER_BLOCK = 1;
/** Ends the run on a computer that cannot keep the pace. */
const MAX_RUN_MS = 60_000;
const COUNT_EVERY_MS = 1_000;

export class StaleRun {
  /** The mean time that the test block needed to reach a node. */
  travelMs = 0;
  /** The blocks of the race so far, and undefined once the mining has stopped. */
  readonly progress = signal<number | undefined>(0);
  readonly #tally = signal(tallyOf([], new Set()));

  constructor(readonly delay: Delay) {}

  /**
   * Builds the ring, and sends a test block around it.
   * @throws MinichainError, or an Error if the block does not reach all nodes.
   */
  async measure(ended: AbortSignal): Promise<void> {
    hideReplay();
    await giveShape('ring', LINK_MS[this.delay], ended);
    const height = (await agreedHeight(ended)) + 1;
    await mineAt(labNodes.peek()[0]!);
    await agreedHeight(ended);
    const { heights } = await readTally(labNodes.peek(), height, height);
    const arrivals = [...heights[0]![0]!.receivedMs.values()];
    this.travelMs = arrivals.reduce((sum, ms) => sum + ms, 0) / arrivals.length - Math.min(...arrivals);
  }

  /**
   * Lets all nodes mine until there are enough blocks, and counts those when the nodes agree on one chain.
   * @throws MinichainError, or an Error if the nodes do not mine or do not agree.
   */
  async race(ended: AbortSignal): Promise<void> {
    const from = (await agreedHeight(ended)) + 1;
    const rests = watchRests(ended);
    await mineLike({ mode: 'always', seconds: SECONDS_PER_BLOCK });
    const over = new AbortController();
    void this.#count(from, rests, over.signal);
    await this.#untilLimit(from, rests, ended).finally(() => over.abort());
    await mineLike('off');
    this.progress.value = undefined;
    // A block that then decides a tie is not part of the run.
    const branches = await Promise.all(labNodes.peek().map(branchOf));
    const to = Math.max(...branches.map(({ height }) => height));
    await agreedHeight(ended);
    this.#tally.value = await readTally(labNodes.peek(), from, to, rests);
    if (this.tally.intervalMs === undefined) throw new Error(t('learn.late'));
  }

  /** Needs no request, so a count that is slow cannot prolong the race. */
  #untilLimit(from: number, rests: readonly Rest[], ended: AbortSignal): Promise<void> {
    const beganMs = Date.now();
    const isOver = (): boolean => {
      // A hidden tab receives no blocks, so use the polled count too.
      const heard = blocks.all().filter(({ height }) => height >= from).length;
      const found = Math.max(heard, this.tally.found);
      this.progress.value = found;
      const lacksNode = runningNodes().length < labNodes.peek().length;
      return lacksNode || found >= RUN_BLOCKS || miningMs(beganMs, Date.now(), rests) >= MAX_RUN_MS;
    };
    return waitUntil(isOver, ended);
  }

  /** Keeps the picture up to date. The final count reports any failure. */
  async #count(from: number, rests: readonly Rest[], over: AbortSignal): Promise<void> {
    while (!over.aborted) {
      await pause(COUNT_EVERY_MS, undefined);
      const tally = await readTally(labNodes.peek(), from, undefined, rests).catch(() => this.tally);
      if (!over.aborted) this.#tally.value = tally;
    }
  }

  /** The nodes agree on the chain whose stale blocks were counted. */
  facts(): Fact[] {
    return [followed(this.tally.heights.at(-1)?.[0]?.hash ?? '', labNodes.peek())];
  }

  get tally(): Tally {
    return this.#tally.value;
  }

  /** The percentage of stale blocks that the measured delay and pace suggest. */
  get estimate(): number | undefined {
    const { intervalMs } = this.tally;
    return intervalMs === undefined ? undefined : estimatedPercent(this.travelMs, intervalMs);
  }
}

/** Waits until all nodes have the same tip. With mining off, a tie would last, so it mines a block to end one. */
function agreedHeight(ended: AbortSignal): Promise<number> {
  return answerOf(async () => {
    const nodes = labNodes.peek();
    const branches = await Promise.all(nodes.map(branchOf));
    const best = bestOf(branches);
    if (isTie(branches) && !ended.aborted) await mineAt(nodes[branches.indexOf(best)]!);
    return branches.every(({ tip }) => tip === best.tip) ? best.height : undefined;
  }, ended);
}
