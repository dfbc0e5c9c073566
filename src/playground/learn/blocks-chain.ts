// Gives the lesson "Blocks" a chain of its own, so that its blocks and Eve's entries do not stay on the reader's.
import { t } from '../../page/model/format.js';
import { newChain } from '../lab/page/calls.js';
import { currentChain } from '../lab/page/lab.js';
import type { LessonChain } from './chapter.js';
import { canChangeChain, canMineFor } from './own-chains.js';
import { leaveAfterLesson, oneAtATime, startedChain, switchChain } from './switch-chain.js';

export const BLOCKS_CHAIN: LessonChain = {
  isOptional: true,
  isInUse,
  async enter(labState, say) {
    if (labState === 'on' && canChangeChain()) await oneAtATime(() => enterInCluster(say));
    return undefined;
  },
  leave: leaveAfterLesson,
};

function isInUse(): boolean {
  // The last chapter leaves a chain whose difficulty adjusts.
  return canMineFor('blocks') && currentChain.peek()?.retargetInterval === 0;
}

async function enterInCluster(say: (text: string) => void): Promise<void> {
  await startedChain();
  if (isInUse()) return;
  say(t('learn.startingChain'));
  await switchChain(newChain({ coins: false, retargetInterval: 0, forLesson: true, lessonName: 'blocks' }));
}
