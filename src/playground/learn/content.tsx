import { rich, t } from '../../page/model/format.js';
import { FIRST_MONEY_CHAPTER } from '../../page/model/route.js';
import { BLOCKS_CHAIN } from './blocks-chain.js';
import { ChapterLink, MoneyLink, NetworkLink, RulesLink } from './chapter-link.jsx';
import type { Course } from './chapter.js';
import { CHAPTERS } from './chapters.js';

export const FIRST_COURSE: Course = {
  firstNumber: 1,
  chapters: CHAPTERS,
  chain: BLOCKS_CHAIN,
  others: [{ label: () => t('learn.toMoney'), number: FIRST_MONEY_CHAPTER }],
  further: () => (
    <>
      <li>{rich('learn.further.money', { link: <MoneyLink /> })}</li>
      <li>{rich('learn.further.rules', { link: <RulesLink /> })}</li>
      <li>{rich('learn.further.network', { link: <NetworkLink /> })}</li>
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
