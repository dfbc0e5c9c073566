// What the first screen offers a learner. The sandbox's code and texts load only when they are needed.
import { computed, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { loadTexts } from '../../page/language/language.jsx';
import { t } from '../../page/model/format.js';
import { finalBlock } from '../../page/model/network.js';
import { servingNode } from '../../page/model/node-states.js';
import {
  chapterNumber,
  FIRST_MONEY_CHAPTER,
  FIRST_NETWORK_CHAPTER,
  FIRST_RULES_CHAPTER,
  FIRST_WALLETS_CHAPTER,
  learn,
  learnHref,
} from '../../page/model/route.js';
import { withinPage } from '../../page/ui/top-bar.jsx';
import { currentChain, lastKnownChain } from '../lab/page/lab.js';
import { isSandbox } from './own-chains.js';

const LESSONS = [
  { name: () => t('top.blocks'), firstChapter: 1 },
  { name: () => t('top.money'), firstChapter: FIRST_MONEY_CHAPTER },
  { name: () => t('top.rules'), firstChapter: FIRST_RULES_CHAPTER },
  { name: () => t('top.net'), firstChapter: FIRST_NETWORK_CHAPTER },
  { name: () => t('top.wallets'), firstChapter: FIRST_WALLETS_CHAPTER },
];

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
      <div class="lessons">
        <span id="lessons">{t('top.lessons')}</span>
        <ul aria-labelledby="lessons">
          {LESSONS.map(({ name, firstChapter }) => (
            <li key={firstChapter}>
              <a class="button" href={learnHref(firstChapter)} onClick={withinPage(() => learn(firstChapter))}>
                {name()}
              </a>
            </li>
          ))}
        </ul>
      </div>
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
