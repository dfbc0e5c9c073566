import { computed, signal, type ReadonlySignal } from '@preact/signals';
import type { MissedNode } from '../../../client/answers.js';
import { ABSENT_MS } from '../../../client/lab/lab-absence.js';
import { pause } from '../../../client/http/retry.js';
import { announce } from '../../../page/model/announce.js';
import { t } from '../../../page/model/format.js';
import { shownGenesis } from '../../../page/model/meant-chain.js';
import { MinichainError, reasonOf, send, withDetail } from '../../../page/model/rest.js';
import { inputOf, type LabCall } from './calls.js';
import { haltedCount, isRefusal, labNodes, readLab } from './lab.js';
import { endLease, leased, otherLease, withLeasedKills } from './lease.js';

/** How long a button stays busy for the new state. Reading it takes longer while a node is paused. */
const REFRESH_MS = 1_000;

/** A lesson in another tab can go on after these. */
const HARMLESS: ReadonlySet<LabCall['route']> = new Set(['POST /mine', 'POST /lab/add', 'POST /lab/nodes/:id/:verb']);

const failure = signal('');
const instead = signal<{ readonly command: string | undefined } | undefined>(undefined);

export const labError: ReadonlySignal<string> = failure;
/** Set after a button was pressed for which only a terminal can act. `command` is undefined if there is no equivalent. */
export const commandInstead: ReadonlySignal<typeof instead.value> = instead;

/** Forgets what went wrong with the last button. */
export function clearOutcome(): void {
  failure.value = '';
  instead.value = undefined;
}

// What went wrong on another chain may concern nodes that have ended with it. The change itself can be the reason too.
shownGenesis.subscribe(() => {
  if (failure.peek() === '' || failure.peek() !== t('ui.error.otherChain')) clearOutcome();
});

// The command has been typed once the lab is back, or all nodes run.
computed(() => [haltedCount.value === Infinity, haltedCount.value === 0].join()).subscribe(() => {
  instead.value = undefined;
});

/** Returns the command that the user must type, if that is why the lab has refused. */
export function commandFor(error: unknown): string | undefined {
  return isRefusal(error) ? (error.problem['instead'] as string | undefined) : undefined;
}

export function showFailure(error: unknown): void {
  failure.value = reasonOf(error);
}

/** The error codes for a node that is dead or paused. */
const SILENCES: ReadonlySet<string> = new Set(['unreachable', 'node-unreachable', 'timeout']);

function failureText(error: unknown, calls: readonly LabCall[]): string {
  if (!(error instanceof MinichainError)) return reasonOf(error);
  const { code, problem } = error;
  const addressee = labNodes.peek().find(({ url }) => calls.every(({ node }) => node === url));
  const node = (problem['nodeId'] as string | undefined) ?? addressee?.nodeId;
  if (SILENCES.has(code) && node !== undefined) {
    return [t('lab.silent', { node }), ...(code === 'timeout' ? [t('ui.mayHaveArrived')] : [])].join(' ');
  }
  if (code === 'no-others') return t('limit.noOthers');
  if (code !== 'others-lack-limit') return reasonOf(error);
  return t('limit.othersFirst', { who: problem['nodeIds'] as string[], max: Number(problem['max']) });
}

export function missedText(missed: readonly MissedNode[]): string {
  const texts = missed.map(({ nodeId, url, reason }) => withDetail(t('lab.missed', { node: nodeId ?? url }), reason));
  return texts.join(' ');
}

/** Sends the requests in sequence, then announces `done`, or shows the lab's error or the nodes that were missed. */
export async function run(done: string, calls: readonly LabCall[]): Promise<void> {
  clearOutcome();
  try {
    if (calls.some(({ route }) => !HARMLESS.has(route)) && !(await endOtherLesson())) return;
    const missed = await sendAll(withLeasedKills(calls));
    // An absent node has already delayed the button, and would delay this read too.
    await Promise.race([readLab(), pause(missed.length === 0 ? REFRESH_MS : 0, undefined)]);
    if (missed.length === 0) announce(done);
    else failure.value = missedText(missed);
  } catch (error) {
    const needsCluster = isRefusal(error) && error.code === 'no-cluster';
    const command = commandFor(error);
    if (needsCluster || command !== undefined) instead.value = { command };
    else failure.value = failureText(error, calls);
    void readLab();
  }
}

/**
 * Ends another tab's lesson, if there is one and the reader agrees.
 * @returns whether no other lesson is left.
 * @throws MinichainError
 */
export async function endOtherLesson(isAgreed = false): Promise<boolean> {
  const lease = otherLease.peek();
  if (lease === undefined) return true;
  if (!isAgreed && !(await (await import('./ask-losses.jsx')).mayStopLesson())) return false;
  await sendAll(endLease(lease));
  return true;
}

/**
 * Sends the requests in sequence, and returns the nodes that have missed one of them.
 * @throws MinichainError
 */
async function sendAll(calls: readonly LabCall[]): Promise<MissedNode[]> {
  const missed = new Map<string, MissedNode>();
  for (const call of calls) {
    const answer = await send(call.node, call.route, inputOf(call), { absentMs: ABSENT_MS });
    for (const node of ('missed' in answer && answer.missed) || []) missed.set(node.url, node);
  }
  return [...missed.values()];
}

/**
 * Sends the requests of a chapter with this page's lease, then reads the resulting lab state.
 * @returns the nodes that have missed a request.
 * @throws MinichainError
 */
export function perform(calls: readonly LabCall[]): Promise<MissedNode[]> {
  return sendAll(leased(calls)).finally(readLab);
}
