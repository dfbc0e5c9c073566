// What the first view knows of the chains that the lessons and the sandbox start.
import { signal, type ReadonlySignal } from '@preact/signals';
import type { LabView } from '../../client/answers.js';
import { nodes } from '../../page/model/network.js';
import { currentChain, lab } from '../lab/page/lab.js';

/** Bitcoin's interval, so that the rewards outlast any visit. It also tells the sandbox's chain from the lesson's. */
export const SANDBOX_HALVING_INTERVAL = 210_000;
/** Tells the chain of "Wallets" from that of "Money", whose rewards would end within the lesson. */
export const WALLETS_HALVING_INTERVAL = 1_000;

export type Chain = NonNullable<LabView['chains']>[number];

export type Purpose = 'blocks' | 'money' | 'network' | 'wallets' | 'sandbox';

/** Says what a chain was started for, or returns undefined for one of the reader's. "Rules" uses the chain of "Money". */
export function purposeOf(chain: Chain | undefined): Purpose | undefined {
  if (chain?.lesson === undefined) return undefined;
  if (chain.outbound !== undefined) return 'network';
  if (chain.coins === undefined) return 'blocks';
  if (chain.coins.halvingInterval === WALLETS_HALVING_INTERVAL) return 'wallets';
  return chain.coins.halvingInterval === SANDBOX_HALVING_INTERVAL ? 'sandbox' : 'money';
}

export function isSandbox(chain: Chain | undefined): boolean {
  return purposeOf(chain) === 'sandbox';
}

export function isOfLesson(chain: Chain | undefined): boolean {
  return chain?.lesson !== undefined && !isSandbox(chain);
}

/** Reports whether the nodes are on a chain for this purpose, and their clocks allow another block. */
export function canMineFor(purpose: Purpose): boolean {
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
