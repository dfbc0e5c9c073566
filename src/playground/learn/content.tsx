import { rich, t } from '../../page/model/format.js';
import { BLOCKS_CHAIN } from './blocks-chain.js';
import { ChapterLink, MoneyLink, RulesLink } from './chapter-link.jsx';
import type { LessonContent } from './chapter.js';
import { block } from './chapters/block.jsx';
import { cheating } from './chapters/cheating.jsx';
import { cut } from './chapters/cut.js';
import { fork } from './chapters/fork.js';
import { news } from './chapters/news.jsx';
import { pace } from './chapters/pace.jsx';
import { past } from './chapters/past.js';
import { proof } from './chapters/proof.jsx';
import { winner } from './chapters/winner.js';
import { work } from './chapters/work.jsx';

export const CONTENT: LessonContent = {
  chapters: { block, work, past, news, fork, winner, cut, cheating, proof, pace },
  chain: BLOCKS_CHAIN,
  further: () => (
    <>
      <li>{rich('learn.further.money', { link: <MoneyLink /> })}</li>
      <li>{rich('learn.further.rules', { link: <RulesLink /> })}</li>
      <li>{rich('learn.further.network', { link: <ChapterLink to="network">{t('top.net')}</ChapterLink> })}</li>
      <li>
        {rich('learn.further.lab', { link: <ChapterLink to={undefined}>{t('learn.further.labLink')}</ChapterLink> })}
      </li>
      <li>{rich('learn.further.assignment', { command: <code>minichain assignment mine-your-name</code> })}</li>
      <li>{rich('learn.further.ownNode', { command: <code>minichain assignment own-node</code> })}</li>
      <li>{rich('learn.further.tiny', { path: <code>examples/tiny-node</code> })}</li>
      <li>{rich('learn.further.guide', { path: <code>src/node/core/README.md</code> })}</li>
    </>
  ),
};
