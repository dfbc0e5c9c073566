// Gives the lesson a sparse network of twelve nodes on a separate chain. The added nodes stop when the chain
// changes again.
import { MAX } from '../../../client/lab/lab-limits.js';
import { t } from '../../../page/model/format.js';
import { newChain } from '../../lab/page/calls.js';
import { lab, labNodes, labUrl } from '../../lab/page/lab.js';
import { perform } from '../../lab/page/send-calls.js';
import type { LessonChain } from '../chapter.js';
import { canMineFor, purposeOf } from '../own-chains.js';
import { leaveAfterLesson, oneAtATime, startedChain, switchChain } from '../switch-chain.js';
import { PlayInTab } from './play-in-tab.jsx';

const NODES = 12;
/** The difficulty is fixed, because the chapters set the pace of blocks themselves. */
const RULES = { coins: false, retargetInterval: 0, outbound: 2, forLesson: true, lessonName: 'network' };
/** The nodes that one run of a chapter may add. */
const NEWCOMERS = 2;
/** With more newcomers than this, the map is crowded, so the lesson starts afresh. */
const MAX_NEWCOMERS = 4;

export const NETWORK_CHAIN: LessonChain = {
  isInUse,
  async enter(labState, say) {
    if (labState !== 'on' || lab.peek()?.cluster?.canAdd !== true || networkSize() + NEWCOMERS > MAX.nodes) {
      return (
        <>
          <p>{t('net.chain.cannotAdd')}</p>
          <PlayInTab />
        </>
      );
    }
    await oneAtATime(() => enterInCluster(say));
    return undefined;
  },
  leave: leaveAfterLesson,
};

function networkSize(): number {
  return Math.max(NODES, lab.peek()?.cluster?.nodes.filter(({ isAdded }) => !isAdded).length ?? 0);
}

function isInUse(): boolean {
  const isCrowded = labNodes.peek().length > Math.min(networkSize() + MAX_NEWCOMERS, MAX.nodes - NEWCOMERS);
  // Stopped nodes keep their ids, so the map would have gaps.
  return canMineFor('network') && !isCrowded && lab.peek()?.cluster?.stopped === undefined;
}

/** Does only what is missing, so that it also completes an entry that a reload has interrupted. */
async function enterInCluster(say: (text: string) => void): Promise<void> {
  const isOwn = purposeOf(await startedChain()) === 'network';
  if (!isInUse()) {
    say(t(isOwn ? 'net.chain.replacing' : 'net.chain.starting'));
    await switchChain(newChain(RULES));
  }
  const size = networkSize();
  const count = size - labNodes.peek().length;
  if (count <= 0) return;
  say(t('net.chain.adding', { size }));
  await perform([{ node: labUrl(), route: 'POST /lab/add', body: { count } }]);
  await startedChain();
}
