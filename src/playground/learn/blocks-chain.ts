// Gives the lesson "Blocks" a chain of its own, so that its blocks and Eve's entries do not stay on the reader's.
import { loadTexts } from '../../page/language/language.jsx';
import { t } from '../../page/model/format.js';
import { nodes } from '../../page/model/network.js';
import { newChain } from '../lab/page/calls.js';
import type { CourseChain } from './chapter.js';
import { canChangeChain, purposeOf } from './own-chains.js';
import { leaveAfterLesson, oneAtATime, startedChain, switchChain } from './switch-chain.js';

export const BLOCKS_CHAIN: CourseChain = {
  purpose: 'blocks',
  isOptional: true,
  async enter(labState, say) {
    if (labState === 'on' && canChangeChain()) await oneAtATime(() => enterInCluster(say));
    return undefined;
  },
  leave: leaveAfterLesson,
};

async function enterInCluster(say: (text: string) => void): Promise<void> {
  const chain = await startedChain();
  const isAhead = nodes.peek().some(({ status }) => status?.chainAhead !== undefined);
  // The last chapter leaves a chain whose difficulty adjusts.
  if (purposeOf(chain) === 'blocks' && chain.retargetInterval === 0 && !isAhead) return;
  say(t('learn.startingChain'));
  // These include the text for a chain that fails to start.
  await loadTexts('money');
  await switchChain(newChain({ coins: false, retargetInterval: 0, forLesson: true }));
}
