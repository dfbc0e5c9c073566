import { rich, t } from '../../../page/model/format.js';
import { FIRST_MONEY_CHAPTER, FIRST_NETWORK_CHAPTER, FIRST_RULES_CHAPTER } from '../../../page/model/route.js';
import { ChapterLink } from '../chapter-link.jsx';
import type { Course } from '../chapter.js';
import { MONEY_CHAIN } from '../money/lesson-chain.jsx';
import { leaveAfterLesson } from '../switch-chain.js';
import { CHAPTERS } from './chapters.js';

export const RULES_COURSE: Course = {
  title: () => t('top.rules'),
  firstNumber: FIRST_RULES_CHAPTER,
  chapters: CHAPTERS,
  others: [
    { label: () => t('top.blocks'), number: 1 },
    { label: () => t('top.money'), number: FIRST_MONEY_CHAPTER },
    { label: () => t('top.net'), number: FIRST_NETWORK_CHAPTER },
  ],
  chain: { ...MONEY_CHAIN, leave: leaveAfterLesson },
  further: () => (
    <>
      <li>
        {rich('learn.further.lab', { link: <ChapterLink to={undefined}>{t('learn.further.labLink')}</ChapterLink> })}
      </li>
      <li>{rich('rules.further.own', { path: <code>src/node/core/README.md</code> })}</li>
    </>
  ),
};
