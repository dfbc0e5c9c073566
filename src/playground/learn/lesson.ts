import { signal } from '@preact/signals';
import { addressProblem, lab } from '../lab/page/lab.js';
import { hasLookedForNodes } from '../lab/page/reach-nodes.js';
import { announce } from '../../page/model/announce.js';
import { chainAhead, finalBlock, home, HOME_URL, nodes } from '../../page/model/network.js';
import { request, MinichainError, reasonOf } from '../../page/model/rest.js';
import { goTo } from '../../page/model/route.js';
import type { Chapter, Play } from './chapter.js';
import { CHAPTERS } from './chapters.js';
import { setUp, tidyUp } from './set-up.js';

/** Interval at which the page checks whether a step is complete. */
const POLL_MS = 250;
/**
 * If a step has been waiting this long, the reader is told about any problem with the network. Steps themselves have no
 * time limit.
 */
const LATE_MS = 30_000;

export interface Lesson {
  readonly number: number;
  readonly chapter: Chapter;
  readonly play: Play;
  /** Sentences that describe the faults that had to be removed before the chapter began. */
  readonly setUp: readonly string[];
  readonly at: number;
  readonly phase: 'setting-up' | 'no-lab' | 'no-cluster' | 'chain-ahead' | 'ready' | 'acting' | 'waiting' | 'over';
  readonly isLate: boolean;
  readonly error: string;
  /** Index of the guessed answer, by step index. */
  readonly guesses: ReadonlyMap<number, number>;
}

/**
 * Placeholder for use while the network is being set up. The real `Play` is created once the nodes are running, because
 * its texts contain the nodes' names.
 */
const NOTHING: Play = { steps: [], explain: () => [] };

export const lesson = signal<Lesson | undefined>(undefined);
let running = new AbortController();

export function begin(number: number): void {
  running.abort();
  running = new AbortController();
  const index = Math.min(number, CHAPTERS.length) - 1;
  const chapter = CHAPTERS[index]!;
  lesson.value = {
    number: index + 1,
    chapter,
    play: NOTHING,
    setUp: [],
    at: 0,
    phase: 'setting-up',
    isLate: false,
    error: '',
    guesses: new Map(),
  };
  goTo({ name: 'overview' });
  // The previous chapter may have ended far down the page, at the verdicts or the messages.
  scrollTo(0, 0);
  void prepare(chapter, running.signal);
}

/** Ends the lesson and restores the network's configured state. */
export function end(): void {
  running.abort();
  void tidyUp();
  lesson.value = undefined;
}

export function guess(answer: number): void {
  change({ guesses: new Map(lesson.peek()!.guesses).set(lesson.peek()!.at, answer) });
}

export async function press(): Promise<void> {
  const { signal: ended } = running;
  const { play, at } = lesson.peek()!;
  const step = play.steps[at]!;
  change({ phase: 'acting', error: '' });
  try {
    await step.act?.();
    if (ended.aborted) return;
    if (step.isRepeated === true && !(await step.hasHappened())) change({ phase: 'ready' });
    else await watch(ended);
  } catch (error) {
    if (!ended.aborted) change({ phase: 'ready', error: reasonOf(error) });
  }
}

async function prepare(chapter: Chapter, ended: AbortSignal): Promise<void> {
  const { mining } = chapter;
  try {
    await until(() => home.peek()?.link === 'live' && home.peek()?.status !== undefined, ended);
    // The chapter may have been opened before the page knew that the network has members.
    if (finalBlock.peek() !== undefined) return;
    if (mining !== undefined) {
      if (!(await hasLab())) return change({ phase: 'no-lab' });
      await until(() => lab.peek() !== undefined && (hasLookedForNodes() || addressProblem.peek() !== ''), ended);
      if (ended.aborted) return;
      const { cluster, startedBy } = lab.peek()!;
      if (chapter.needsNewChain && cluster === null && startedBy !== 'compose') return change({ phase: 'no-cluster' });
      if (!chapter.needsNewChain) await waitForClock(ended);
      if (ended.aborted) return;
      const notes = await setUp(mining, ended);
      if (!ended.aborted) change({ setUp: notes, isLate: false });
    }
    if (ended.aborted) return;
    change({ play: chapter.play() });
    await enter(0, ended);
  } catch (error) {
    if (!ended.aborted) change({ isLate: true, error: reasonOf(error) });
  }
}

/** Waits while no block can be mined, until the reader has corrected the clock or started a new chain. */
async function waitForClock(ended: AbortSignal): Promise<void> {
  if (chainAhead.peek() === undefined) return;
  change({ phase: 'chain-ahead' });
  // A node keeps its last status while it restarts, so this also waits for all nodes to return with a new chain.
  await until(() => nodes.peek().every(({ status }) => status?.chainAhead === undefined), ended);
  if (!ended.aborted) change({ phase: 'setting-up', isLate: false });
}

async function hasLab(): Promise<boolean> {
  try {
    await request(HOME_URL, 'GET /lab', {});
    return true;
  } catch (error) {
    if (error instanceof MinichainError && error.status === 404) return false;
    throw error;
  }
}

async function enter(at: number, ended: AbortSignal): Promise<void> {
  const { play } = lesson.peek()!;
  const step = play.steps[at];
  if (step === undefined) {
    change({ phase: 'over' });
    announce(play.explain().join(' '));
    return;
  }
  change({ at, phase: step.button === undefined ? 'waiting' : 'ready', isLate: false, error: '' });
  announce(step.text());
  if (step.button === undefined) await watch(ended);
}

/** Waits, without a time limit, until the current step is complete. */
async function watch(ended: AbortSignal): Promise<void> {
  const { play, at } = lesson.peek()!;
  change({ phase: 'waiting' });
  await until(() => play.steps[at]!.hasHappened(), ended);
  if (!ended.aborted) await enter(at + 1, ended);
}

async function until(condition: () => boolean | Promise<boolean>, ended: AbortSignal): Promise<void> {
  const beganMs = performance.now();
  while (!ended.aborted && !(await condition())) {
    if (performance.now() - beganMs > LATE_MS && !lesson.peek()!.isLate) change({ isLate: true });
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

function change(changes: Partial<Lesson>): void {
  const now = lesson.peek();
  if (now !== undefined) lesson.value = { ...now, ...changes };
}
