// Moves a cluster to the chain of a lesson or of the sandbox, and back. The cluster remembers the reader's chain, so
// that any page can return to it.
import { signal, type ReadonlySignal } from '@preact/signals';
import type { LabView } from '../../client/answers.js';
import { taskQueue } from '../../common/task-queue.js';
import { t } from '../../page/model/format.js';
import { nodes } from '../../page/model/network.js';
import { reasonOf, send } from '../../page/model/rest.js';
import { chapterAddress } from '../../page/model/route.js';
import { inputOf, process, toChain, type LabCall } from '../lab/page/calls.js';
import { askAnyLab, currentChain, lab, labNodes, readLab } from '../lab/page/lab.js';
import { endOtherLesson, perform } from '../lab/page/send-calls.js';
import { isOfLesson, purposeOf, whileSwitching, type Chain } from './own-chains.js';
import { until } from './until.js';

/** The nodes have 10 s to stop, and must then start again. */
const SWITCH_TIMEOUT_MS = 90_000;

const ownReturningTo = signal<string | undefined>(undefined);
/** The name of the reader's chain, while this page takes the nodes back to it. */
export const returningTo: ReadonlySignal<string | undefined> = ownReturningTo;
const ownReturnError = signal('');
export const returnError: ReadonlySignal<string> = ownReturnError;

const changes = taskQueue();

/** Keeps the lessons and the sandbox from changing the chain under each other. */
export function oneAtATime<T>(change: () => Promise<T>): Promise<T> {
  ownReturnError.value = '';
  return changes.run(change);
}

/** Returns the nodes to the reader's chain, unless another page has moved them off the chain to leave. Never rejects. */
export async function leaveChain(isToLeave = isOfLesson): Promise<void> {
  if (lab.peek()?.cluster == null) return;
  try {
    if (!(await endOtherLesson())) return;
    if (isToLeave(currentChain.peek())) ownReturningTo.value = currentChain.peek()?.lesson?.returnsTo;
    await oneAtATime(async () => {
      const chain = await startedChain();
      if (chain.lesson !== undefined && isToLeave(chain)) await switchChain(toChain(chain.lesson.returnsTo));
    });
  } catch (error) {
    ownReturnError.value = reasonOf(error);
  } finally {
    ownReturningTo.value = undefined;
  }
}

/** Every lesson chooses its own chain, so going on to another needs no way back. Never rejects. */
export async function leaveAfterLesson(): Promise<void> {
  if (chapterAddress.peek() === undefined) await leaveChain();
}

/**
 * Requests another chain, and waits until the nodes run on it.
 * @throws MinichainError, or an Error if the nodes could not start on it.
 */
export function switchChain(calls: readonly LabCall[]): Promise<void> {
  return whileSwitching(async () => {
    // A chain change starts only the nodes that were running, and "Network" has the reader kill some.
    if (purposeOf(currentChain.peek()) === 'network') await startOwnNodes();
    for (const call of calls) {
      const wanted = currentOf((await send(call.node, call.route, inputOf(call))) as LabView)?.name ?? '';
      if ((await startedChain()).name !== wanted) throw new Error(t('learn.chainFailed', { chain: wanted }));
    }
  });
}

async function startOwnNodes(): Promise<void> {
  const down = lab.peek()?.cluster?.nodes.filter(({ state, isAdded }) => state === 'ended' && !isAdded) ?? [];
  for (const { nodeId } of down) await perform(process(nodeId, 'start'));
}

/**
 * Waits until no switch is in progress, and the page has caught up with the cluster's chain.
 * @throws Error after SWITCH_TIMEOUT_MS.
 */
export async function startedChain(): Promise<Chain> {
  let chain: Chain | undefined;
  const isStarted = async (): Promise<boolean> => {
    // No node responds in the middle of a switch.
    const view = await askAnyLab().catch(() => undefined);
    chain = view && currentOf(view);
    if (chain?.isStarting !== false) return false;
    await readLab();
    // That read may have failed, and left the page with the nodes from before the change.
    return labNodes.peek().length === view?.cluster?.nodes.length && isShown(chain);
  };
  await until(isStarted, undefined, SWITCH_TIMEOUT_MS);
  return chain!;
}

function currentOf({ chains }: LabView): Chain | undefined {
  return chains?.find(({ isCurrent }) => isCurrent);
}

/** Reports whether the page follows each running node on this chain. */
function isShown({ name }: Chain): boolean {
  const shown = nodes.peek().filter(({ link, status }) => link === 'live' && status?.network === name);
  return labNodes
    .peek()
    .every(({ nodeId, state }) => state !== 'running' || shown.some((node) => node.nodeId === nodeId));
}
