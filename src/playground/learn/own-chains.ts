// What the first view knows of the chains that the lessons and the sandbox start.
import { signal, type ReadonlySignal } from '@preact/signals';
import type { LabView } from '../../client/answers.js';
import { nodes } from '../../page/model/network.js';
import { currentChain, lab } from '../lab/page/lab.js';

export type Chain = NonNullable<LabView['chains']>[number];

/** Returns the name of the lesson that started a chain, or `sandbox`. "Rules" uses the chain of "Money". */
export function purposeOf(chain: Chain | undefined): string | undefined {
  if (chain?.lesson === undefined) return undefined;
  if (chain.lesson.name !== undefined) return chain.lesson.name;
  // minichain 2.1 stored no name, but each of its purposes had different rules.
  if (chain.outbound !== undefined) return 'network';
  if (chain.coins === undefined) return 'blocks';
  if (chain.coins.halvingInterval === 1_000) return 'wallets';
  return chain.coins.halvingInterval === 210_000 ? 'sandbox' : 'money';
}

export function isSandbox(chain: Chain | undefined): boolean {
  return purposeOf(chain) === 'sandbox';
}

export function isOfLesson(chain: Chain | undefined): boolean {
  return chain?.lesson !== undefined && !isSandbox(chain);
}

/** Reports whether the nodes are on a chain for this purpose, and their clocks allow another block. */
export function canMineFor(purpose: string): boolean {
  const isAhead = nodes.peek().some(({ status }) => status?.chainAhead !== undefined);
  return purposeOf(currentChain.peek()) === purpose && !isAhead;
}

/** A class would lose its students' names and scores. */
export function canChangeChain(): boolean {
  return lab.peek()?.cluster != null && !nodes.peek().some(({ status }) => status?.class === true);
}

const ownIsSwitching = signal(false);
/** Whether this page is moving the nodes to another chain, so that their silence is no trouble. */
export const isSwitching: ReadonlySignal<boolean> = ownIsSwitching;

export async function whileSwitching(work: () => Promise<void>): Promise<void> {
  ownIsSwitching.value = true;
  await work().finally(() => (ownIsSwitching.value = false));
}
