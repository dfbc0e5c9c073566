import { rich, t } from '../../../page/model/format.js';
import { dropOldNews } from '../../../page/model/reorgs.js';
import { learn } from '../../../page/model/route.js';
import { LabWithMap } from '../../map/page/lazy-map.jsx';
import type { LessonContent } from '../chapter.js';
import { join } from './chapters/join.jsx';
import { stale } from './chapters/stale.jsx';
import { stop } from './chapters/stop.jsx';
import { travel } from './chapters/travel.jsx';
import { NETWORK_CHAIN } from './network-chain.jsx';
import './network.css';

let isFreePlayNext = false;

function endInFreePlay(): void {
  isFreePlayNext = true;
  dropOldNews();
  learn(undefined);
}

/** Free play keeps the lesson's nodes. The notice about the chain then offers the way back. */
async function leave(): Promise<void> {
  if (!isFreePlayNext) return NETWORK_CHAIN.leave();
  isFreePlayNext = false;
}

export const CONTENT: LessonContent = {
  title: () => t('top.net'),
  chapters: { travel, join, stop, stale },
  chain: { ...NETWORK_CHAIN, leave },
  subject: () => <LabWithMap />,
  further: () => (
    <>
      <li>{rich('net.further.cluster', { command: <code>minichain cluster --nodes 12 --outbound 2</code> })}</li>
      <li>{rich('learn.further.ownNode', { command: <code>minichain assignment own-node</code> })}</li>
      <li>{rich('learn.further.tiny', { path: <code>examples/tiny-node</code> })}</li>
      <li>{rich('learn.further.guide', { path: <code>src/node/core/README.md</code> })}</li>
    </>
  ),
  ending: { label: () => t('net.freePlay'), act: endInFreePlay },
};
