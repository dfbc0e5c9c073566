// What the first screen offers a learner.
import type { JSX } from 'preact';
import { t } from '../../page/model/format.js';
import { finalBlock } from '../../page/model/network.js';
import { servingNode } from '../../page/model/node-states.js';
import { currentChain, lastKnownChain } from '../lab/page/lab.js';
import { isPreparingCoins, loadSandbox } from './lazy-sandbox.jsx';
import { LessonMenu } from './lesson-menu.jsx';
import { isSandbox } from './own-chains.js';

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
