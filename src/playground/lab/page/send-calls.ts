import { computed, signal, type ReadonlySignal } from '@preact/signals';
import { ABSENT_MS, whyAbsent } from '../../../client/lab/lab-absence.js';
import { pause } from '../../../client/http/retry.js';
import { announce } from '../../../page/model/announce.js';
import { t } from '../../../page/model/format.js';
import { shownGenesis } from '../../../page/model/meant-chain.js';
import { home, homeUrl } from '../../../page/model/network.js';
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

/** Sends the requests in sequence, then announces `done`, or shows the lab's error or the nodes that were missed. */
export async function run(done: string, calls: readonly LabCall[]): Promise<void> {
  clearOutcome();
  try {
    if (calls.some(({ route }) => !HARMLESS.has(route)) && !(await endOtherLesson())) return;
    const { missed } = await sendAll(withLeasedKills(calls));
    // An absent node has already delayed the button, and would delay this read too.
    await Promise.race([readLab(), pause(missed.length === 0 ? REFRESH_MS : 0, undefined)]);
    if (missed.length === 0) announce(done);
    else failure.value = missed.join(' ');
  } catch (error) {
    const needsCluster = isRefusal(error) && error.code === 'no-cluster';
    const command = commandFor(error);
    if (needsCluster || command !== undefined) instead.value = { command };
    else showFailure(error);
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

/** The error codes for a node that is dead, paused or without the lab. */
const ABSENCES: ReadonlySet<string> = new Set(['unreachable', 'node-unreachable', 'timeout', 'not-found']);

interface Outcome {
  /** A sentence for each node that has not applied a request. */
  readonly missed: readonly string[];
  /** The first failure of a request whose own node is absent. */
  readonly absence: MinichainError | undefined;
}

/**
 * Sends the requests in sequence. If a node is absent, the others still get theirs.
 * @throws MinichainError if a node refuses.
 */
async function sendAll(calls: readonly LabCall[]): Promise<Outcome> {
  const missed = new Map<string, string>();
  const absent = new Map<string, MinichainError>();
  for (const call of calls) {
    const nodeId = nodeIdAt(call.node);
    if (absent.has(nodeId)) continue;
    try {
      const answer = await send(call.node, call.route, inputOf(call), { absentMs: ABSENT_MS });
      for (const other of ('missed' in answer && answer.missed) || []) {
        const node = other.nodeId ?? other.url;
        missed.set(node, withDetail(t('lab.missed', { node }), other.reason));
      }
    } catch (error) {
      if (!(error instanceof MinichainError) || !ABSENCES.has(error.code)) throw error;
      absent.set(nodeId, error);
      missed.set(nodeId, absenceText(nodeId, error));
    }
  }
  return { missed: [...missed.values()], absence: absent.values().next().value };
}

function absenceText(node: string, error: MinichainError): string {
  if (error.code === 'not-found') return withDetail(t('lab.missed', { node }), whyAbsent(error));
  const silent = t('lab.silent', { node });
  return error.code === 'timeout' ? `${silent} ${t('ui.mayHaveArrived')}` : silent;
}

function nodeIdAt(url: string): string {
  return labNodes.peek().find((node) => node.url === url)?.nodeId ?? home.peek()?.nodeId ?? homeUrl();
}

/**
 * Sends the requests of a tutorial chapter with this page's lease, then reads the resulting lab state.
 * @throws MinichainError
 */
export async function perform(calls: readonly LabCall[]): Promise<void> {
  try {
    const { absence } = await sendAll(leased(calls));
    if (absence !== undefined) throw absence;
  } finally {
    await readLab();
  }
}
