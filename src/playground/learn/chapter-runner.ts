import { signal, type ReadonlySignal } from '@preact/signals';
import type { JSX } from 'preact';
import { undefinedIfMissing } from '../../client/minichain-error.js';
import { taskQueue } from '../../common/task-queue.js';
import { START_LAB } from '../../common/chain-words/without-cluster.js';
import { homeRestarts } from '../../page/model/changes.js';
import { watchWrites } from '../../page/model/possible-writes.js';
import { addressProblem, currentChain, haltedCount, lab, labNodes, lastKnownChain, readLab } from '../lab/page/lab.js';
import { otherLease } from '../lab/page/lease.js';
import { hasLookedForNodes } from '../lab/page/reach-nodes.js';
import { commandFor } from '../lab/page/send-calls.js';
import { announce } from '../../page/model/announce.js';
import { t } from '../../page/model/format.js';
import {
  hasLeftPinnedChain,
  pinChain,
  setLessonOpen,
  unpinChain,
  whileLeavingChain,
} from '../../page/model/meant-chain.js';
import { chainAhead, finalBlock, home, homeUrl, nodes } from '../../page/model/network.js';
import { dropOldNews } from '../../page/model/reorgs.js';
import { closeReplay, replay } from '../../page/model/replay.js';
import { request, reasonOf } from '../../page/model/rest.js';
import { goTo, type Route } from '../../page/model/route.js';
import { followTip, isFollowing } from '../../page/tree/camera.js';
import type { Chapter, LoadedLesson, Play, Step } from './chapter.js';
import { addedNodes, changedSettings, haltedNodes, otherLesson, outsideNodes, sandboxChain } from './losses.js';
import { canChangeChain, isOfLesson } from './own-chains.js';
import { releaseLab, takeLab, tolerateChanges, upset } from './ownership.js';
import { hasLimits, setUp } from './set-up.js';
import { troubleOf } from './trouble.js';
import { until, type Condition } from './until.js';

/**
 * If a step has been waiting this long, the reader is told about any problem with the network. Steps themselves have no
 * time limit.
 */
const LATE_MS = 30_000;
/** A node that lags behind the others gets this many polls to confirm a fact. */
const FACT_POLLS = 20;

export interface ChapterState {
  readonly lesson: LoadedLesson;
  /** The chapter's number as the reader sees it, from 1 in each lesson. */
  readonly number: number;
  readonly chapter: LoadedLesson['chapters'][number];
  readonly play: Play;
  /** Sentences that describe the faults that had to be removed before the chapter began. */
  readonly setUp: readonly string[];
  /** Why the set-up takes a while, or what the reader must do about the network, or in `needs-command` must type. */
  readonly advice: string | JSX.Element | undefined;
  /** What the reader would lose if the chapter began. The phase `asking` shows it. */
  readonly losses: readonly string[];
  readonly at: number;
  readonly phase:
    | 'setting-up'
    | 'asking'
    | 'no-lab'
    | 'no-cluster'
    | 'needs-command'
    | 'other-network'
    | 'chain-ahead'
    | 'ready'
    | 'acting'
    | 'waiting'
    | 'stopped'
    | 'over';
  readonly isLate: boolean;
  readonly error: string;
  /** Index of the guessed answer, by step index. */
  readonly guesses: ReadonlyMap<number, number>;
}

/**
 * Placeholder for use while the network is being set up. The real `Play` is created once the nodes are running, because
 * its texts contain the nodes' names.
 */
const NOTHING: Play = { steps: [], facts: () => [], explain: () => [] };

const ownState = signal<ChapterState | undefined>(undefined);
export const chapterState: ReadonlySignal<ChapterState | undefined> = ownState;
let running = new AbortController();
/** The run of a chapter whose chain the page's writes name. */
let pinnedBy: AbortSignal | undefined;

/**
 * Whether the open lesson may change the network. It is `granted` once the reader has agreed, or had nothing to lose,
 * and then holds for all chapters. While it is `withheld`, not even closing the lesson changes anything.
 */
let permission: 'unasked' | 'withheld' | 'granted' = 'unasked';

/**
 * Actions, changes of the chain and the tidying up take turns, because neither a write nor a restart of the nodes can
 * be cancelled. A new run therefore waits for the previous run's writes.
 */
const turns = taskQueue();

export function begin(lesson: LoadedLesson, number: number): void {
  running.abort();
  running = new AbortController();
  setLessonOpen(true);
  tolerateChanges();
  const chapter = lesson.chapters[number - 1]!;
  ownState.value = {
    lesson,
    number,
    chapter,
    play: NOTHING,
    setUp: [],
    advice: undefined,
    losses: [],
    at: 0,
    phase: 'setting-up',
    isLate: false,
    error: '',
    guesses: new Map(),
  };
  showPicture();
  // The previous chapter may have ended far down the page, at the verdicts or the messages.
  scrollTo(0, 0);
  void prepare(ownState.value, running.signal);
}

/** Ends the lesson, and undoes what it has changed. */
export function end({ chain }: LoadedLesson): void {
  running.abort();
  const isAllowed = permission === 'granted' || (permission === 'unasked' && changedSettings().length === 0);
  const mayLeave = isAllowed && otherLease.peek() === undefined;
  permission = 'unasked';
  const left = turns.run(async () => {
    unpinChain();
    // This comes first, or the lab would start killed nodes only to remove them.
    if (mayLeave) await chain?.leave();
    await releaseLab();
  });
  if (currentChain.peek()?.lesson !== undefined) void whileLeavingChain(left);
  setLessonOpen(false);
  ownState.value = undefined;
}

/** Lets the chapter begin, although the reader loses what it has asked about. */
export function acceptLosses(): void {
  change({ phase: 'setting-up' });
}

// Another tab, a command or a restart can move the nodes off the chapter's chain.
hasLeftPinnedChain.subscribe((hasLeft) => {
  if (!hasLeft || pinnedBy !== running.signal) return;
  // The other chain may hold an experiment, or another tab's lesson, which closing this one must not end.
  permission = 'withheld';
  stop(t('learn.otherChain'));
});

upset.subscribe((reason) => {
  if (reason === undefined) return;
  permission = reason === 'changed' ? 'unasked' : 'withheld';
  // The reader may play with the lab after a chapter, and its conclusion still holds.
  if (chapterState.peek()?.phase !== 'over') stop(t(`learn.${reason}`));
  else if (reason === 'takenOver') void turns.run(releaseLab);
});

/** Stops the chapter without a conclusion, and with it its miners and its faults. */
function stop(error: string): void {
  running.abort();
  void turns.run(releaseLab);
  change({ phase: 'stopped', play: NOTHING, at: 0, setUp: [], guesses: new Map(), error });
}

/** Stops the chapter, because its step is half done. Doing that step again would falsify the conclusion. */
function stopHalfway(error: unknown): void {
  stop(`${reasonOf(error)} ${t('learn.halfway')}`);
}

/** Reports whether the step awaits its button. Afterwards, the chapter relies on what the reader has chosen. */
export function mayChoose(): boolean {
  return chapterState.value?.phase === 'ready';
}

export function placeOf(play: Play): Route {
  return play.place?.() ?? { name: 'overview' };
}

/** Brings back the current step's picture, whatever the reader has opened and wherever they have moved the tree. */
export function showPicture(): void {
  goTo(placeOf(chapterState.peek()!.play));
  if (replay.peek()?.isPlaying === false) closeReplay();
  if (!isFollowing.peek()) followTip();
}

export function guess(answer: number): void {
  change({ guesses: new Map(chapterState.peek()!.guesses).set(chapterState.peek()!.at, answer) });
}

export async function press(): Promise<void> {
  const { signal: ended } = running;
  const { chapter, play, at } = chapterState.peek()!;
  const step = play.steps[at]!;
  if (chapter.needsNewChain && at === 0) {
    await agreeTo(outsideNodes, ended);
    if (ended.aborted) return;
    unpinChain();
  }
  change({ phase: 'acting', error: '' });
  showPicture();
  const hasWritten = watchWrites();
  try {
    await act(step, ended);
    if (ended.aborted) return;
    if (step.isRepeated === true && !(await step.hasHappened())) return change({ phase: 'ready' });
  } catch (error) {
    if (ended.aborted) return;
    return hasWritten() ? stopHalfway(error) : change({ phase: 'ready', error: reasonOf(error) });
  }
  await watch(() => step.hasHappened(), ended).catch((error: unknown) => ended.aborted || stopHalfway(error));
}

function act(step: Step, ended: AbortSignal): Promise<unknown> {
  return turns.run(() => (ended.aborted ? undefined : step.act?.(ended)));
}

async function prepare({ lesson, number, chapter }: ChapterState, ended: AbortSignal): Promise<void> {
  const { mining } = chapter;
  try {
    await turns.drained();
    // This chapter has no set-up that would lift the limits of the one before it.
    if (mining === undefined && hasLimits()) await turns.run(releaseLab);
    await waitFor(() => home.peek()?.link === 'live' && home.peek()?.status !== undefined, ended);
    // The chapter may have been opened before the page knew that the network has members.
    if (finalBlock.peek() !== undefined) return;
    const hasLab = mining !== undefined && (await findLab(ended));
    if (ended.aborted) return;
    if (hasLab && (await needsLabService(lesson, chapter))) return await beginAfter(START_LAB, lesson, number, ended);
    if (hasLab) await askFirst(lesson, chapter, ended);
    if (ended.aborted) return;
    unpinChain();
    if (hasLab) await takeLab({ isStrict: false });
    if (ended.aborted) return;
    const advice = await enterChain(lesson, chapter, hasLab, ended);
    if (ended.aborted) return;
    if (advice !== undefined) {
      change({ phase: 'other-network', advice });
      await untilRestarted(ended);
      if (!ended.aborted) begin(lesson, number);
      return;
    }
    if (!hasLab && needsLab(chapter)) return change({ phase: 'no-lab' });
    if (hasLab && mining !== undefined) {
      if (chapter.needsNewChain && lab.peek()!.cluster === null) return change({ phase: 'no-cluster' });
      if (!chapter.needsNewChain) await waitForClock(ended);
      if (ended.aborted) return;
      pin(ended);
      const notes = await setUp(mining, ended);
      const stays = lesson.chain?.isOptional && !isOfLesson(lastKnownChain.peek()) ? [t('learn.blocksStay')] : [];
      if (!ended.aborted) change({ setUp: [...stays, ...notes], isLate: false });
    }
    if (ended.aborted) return;
    // An earlier chapter's events, and those of the set-up, would pass for this chapter's.
    dropOldNews();
    if (mining !== undefined && !hasLab) pin(ended);
    change({ play: chapter.play() });
    await enter(0, ended).catch((error: unknown) => ended.aborted || stopHalfway(error));
  } catch (error) {
    const command = commandFor(error);
    if (command !== undefined) await beginAfter(command, lesson, number, ended);
    else if (!ended.aborted) change({ isLate: true, error: reasonOf(error) });
  }
}

/** Reports whether Compose's service `lab` is down, and the chapter needs it for its chain or to bring back nodes. */
async function needsLabService(lesson: LoadedLesson, chapter: Chapter): Promise<boolean> {
  await readLab();
  const lacksNodes = labNodes.peek().some(({ state }) => state !== 'running');
  return lab.peek()?.isLabDown === true && (needsChain(lesson, chapter) || lacksNodes);
}

function needsChain({ chain }: LoadedLesson, { needsNewChain }: Chapter): boolean {
  return needsNewChain === true || (chain !== undefined && chain.isOptional !== true);
}

/** Shows a command that starts the lab or a node's container, and begins the chapter again when it has had its effect. */
async function beginAfter(command: string, lesson: LoadedLesson, number: number, ended: AbortSignal): Promise<void> {
  if (ended.aborted) return;
  const before = haltedCount.peek();
  change({ phase: 'needs-command', advice: command, isLate: false });
  await until(() => haltedCount.peek() < before || haltedCount.peek() === 0, ended, Infinity);
  if (!ended.aborted) begin(lesson, number);
}

/**
 * Waits for the reader's consent if the chapter would end something of theirs.
 * @throws Error if the chapter needs another chain during a class.
 */
async function askFirst(lesson: LoadedLesson, chapter: Chapter, ended: AbortSignal): Promise<void> {
  await readLab();
  if (ended.aborted) return;
  // The cluster would refuse too, but only after the set-up has changed how the class mines.
  if (lab.peek()?.cluster != null && !canChangeChain() && needsChain(lesson, chapter))
    throw new Error(t('lab.classRunning'));
  const hasOwnChain = lesson.chain !== undefined && canChangeChain();
  const willSwitch = hasOwnChain && !(await lesson.chain.isInUse());
  // Another tab may have taken the nodes back to the reader's chain, and begun an experiment there.
  if (permission === 'unasked' || (hasOwnChain && !isOfLesson(currentChain.peek()))) permission = 'withheld';
  await agreeTo(
    () => [
      ...otherLesson(),
      ...(permission === 'withheld' ? [...changedSettings(), ...haltedNodes()] : []),
      ...(hasOwnChain ? [...addedNodes(), ...sandboxChain()] : []),
      ...(willSwitch ? outsideNodes() : []),
    ],
    ended,
  );
  if (!ended.aborted) permission = 'granted';
}

async function agreeTo(findLosses: () => readonly string[], ended: AbortSignal): Promise<void> {
  const losses = findLosses();
  if (losses.length === 0) return;
  change({ phase: 'asking', losses, isLate: false });
  // The reader may answer by closing the other tab.
  await until(() => chapterState.peek()?.phase !== 'asking' || findLosses().length === 0, ended, Infinity);
  if (!ended.aborted) acceptLosses();
}

function pin(ended: AbortSignal): void {
  pinnedBy = ended;
  pinChain();
}

function needsLab({ mining, isLabOptional }: Chapter): boolean {
  return mining !== undefined && isLabOptional !== true;
}

/** @returns advice if the reader has to start another network. */
async function enterChain(
  { chain }: LoadedLesson,
  chapter: Chapter,
  hasLab: boolean,
  ended: AbortSignal,
): Promise<JSX.Element | undefined> {
  if (chain === undefined || chapter.mining === undefined) return undefined;
  if (hasLab && addressProblem.peek() !== '') throw new Error(addressProblem.peek());
  const withoutLab = needsLab(chapter) ? 'missing' : 'off';
  const say = (advice: string): void => (ended.aborted ? undefined : change({ advice }));
  return turns.run(() => chain.enter(hasLab ? 'on' : withoutLab, say));
}

/** Waits until the page's node has restarted, and all nodes are back on its chain. */
async function untilRestarted(ended: AbortSignal): Promise<void> {
  const before = homeRestarts.peek();
  const areBack = (): boolean =>
    nodes.peek().every(({ link, status }) => link === 'live' && status?.genesis === home.peek()?.status?.genesis);
  await waitFor(() => homeRestarts.peek() > before && areBack(), ended);
  await readLab();
}

/** Waits while no block can be mined, until the reader has corrected the clock or started a new chain. */
async function waitForClock(ended: AbortSignal): Promise<void> {
  if (chainAhead.peek() === undefined) return;
  change({ phase: 'chain-ahead' });
  // A node keeps its last status while it restarts, so this also waits for all nodes to return with a new chain.
  await waitFor(() => nodes.peek().every(({ status }) => status?.chainAhead === undefined), ended);
  if (!ended.aborted) change({ phase: 'setting-up', isLate: false });
}

/** Reports whether the network has a lab. If so, it first waits until the page knows the lab's nodes. */
async function findLab(ended: AbortSignal): Promise<boolean> {
  if ((await request(homeUrl(), 'GET /lab', {}).catch(undefinedIfMissing)) === undefined) return false;
  await waitFor(() => lab.peek() !== undefined && (hasLookedForNodes() || addressProblem.peek() !== ''), ended);
  return true;
}

async function enter(at: number, ended: AbortSignal): Promise<void> {
  const { play, chapter } = chapterState.peek()!;
  const step = play.steps[at];
  // Such a chapter starts its chain in the first step.
  if (chapter.needsNewChain && at === 1) pin(ended);
  const isConfirmed = await confirm(step ?? play, ended);
  if (ended.aborted) return;
  if (!isConfirmed) return stop(t('learn.differently'));
  showPicture();
  if (step === undefined) {
    // The lab may have been changed a moment ago.
    if (lab.peek() !== undefined) await readLab();
    if (ended.aborted) return;
    change({ phase: 'over' });
    announce(play.explain().join(' '));
    return;
  }
  change({ at, phase: step.button === undefined ? 'waiting' : 'ready', isLate: false, error: '' });
  announce(step.text());
  if (step.button !== undefined) return;
  let hasActed = false;
  await Promise.all([
    act(step, ended).then(() => (hasActed = true)),
    watch(() => hasActed && step.hasHappened(), ended),
  ]);
}

/** Reports whether the nodes confirm the facts. A node that does not respond is waited for. */
async function confirm(part: Step | Play, ended: AbortSignal): Promise<boolean> {
  const { chapter } = chapterState.peek()!;
  let misses = 0;
  await waitFor(async () => {
    const answers = await Promise.all((part.facts?.() ?? []).map(async (fact) => fact()));
    if (answers.every(Boolean)) return true;
    const isIntact = home.peek()?.link === 'live' && troubleOf(chapter) === undefined;
    return isIntact && ++misses === FACT_POLLS;
  }, ended);
  return misses < FACT_POLLS;
}

/** Waits, without a time limit, until the current step is complete. */
async function watch(isComplete: Condition, ended: AbortSignal): Promise<void> {
  const { at } = chapterState.peek()!;
  change({ phase: 'waiting' });
  await waitFor(isComplete, ended);
  if (!ended.aborted) await enter(at + 1, ended);
}

function waitFor(condition: Condition, ended: AbortSignal): Promise<void> {
  return until(condition, ended, LATE_MS, () => chapterState.peek()!.isLate || change({ isLate: true }));
}

function change(changes: Partial<ChapterState>): void {
  const now = chapterState.peek();
  if (now !== undefined) ownState.value = { ...now, ...changes };
}
