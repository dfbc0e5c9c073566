// What the first screen offers a learner. The sandbox's code and texts load only when they are needed.
import { computed, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { loadTexts } from '../../page/language/language.jsx';
import { t } from '../../page/model/format.js';
import { finalBlock } from '../../page/model/network.js';
import { servingNode } from '../../page/model/node-states.js';
import { chapterNumber } from '../../page/model/route.js';
import { currentChain, lastKnownChain } from '../lab/page/lab.js';
import { LessonMenu } from './lesson-menu.jsx';
import { isSandbox } from './own-chains.js';

type Sandbox = typeof import('./money/sandbox.jsx').SANDBOX;

const sandbox = signal<Sandbox | undefined>(undefined);

export const isPreparingCoins = computed(() => sandbox.value?.isPreparing.value === true);

export async function loadSandbox(): Promise<Sandbox> {
  const code = async (): Promise<Sandbox> => (await import('./money/sandbox.jsx')).SANDBOX;
  [sandbox.value] = await Promise.all([code(), loadTexts('later'), loadTexts('money')]);
  return sandbox.value;
}

export function Offers(): JSX.Element {
  // A class would lose its chain, and a network with members cannot have coins.
  const mayPlay = finalBlock.value === undefined && servingNode.value?.status?.class !== true;
  return (
    <div class="offers">
      <LessonMenu />
      {mayPlay && <PlayButton />}
    </div>
  );
}

/** One button leads in and out, so that it keeps the focus. */
function PlayButton(): JSX.Element {
  const isInside = isSandbox(lastKnownChain.value) && !isPreparingCoins.value;
  const isBusy = isPreparingCoins.value || currentChain.value?.isStarting === true;
  const press = async ({ detail }: MouseEvent): Promise<void> => {
    if (isBusy || detail > 1) return;
    const { enterSandbox, leaveSandbox } = await loadSandbox();
    await (isInside ? leaveSandbox() : enterSandbox());
  };
  return (
    <button type="button" aria-disabled={isBusy} onClick={(event) => void press(event)}>
      {t(isInside ? 'top.myChain' : 'top.play')}
    </button>
  );
}

export function SandboxNote(): JSX.Element | null {
  const Note = sandbox.value?.Note;
  return Note === undefined || chapterNumber.value !== undefined ? null : <Note />;
}
