import { rich, t } from '../../../page/model/format.js';
import { FIRST_MONEY_CHAPTER } from '../../../page/model/route.js';
import type { Course } from '../chapter.js';
import { CHAPTERS } from './chapters.js';
import { enterChain, leaveChain, START_WITH_COINS } from './lesson-chain.jsx';

export const MONEY_COURSE: Course = {
  title: () => t('learn.toMoney'),
  firstNumber: FIRST_MONEY_CHAPTER,
  chapters: CHAPTERS,
  other: { label: () => t('money.lesson.toFirst'), number: 1 },
  chain: { enter: enterChain, leave: leaveChain },
  further: () => (
    <>
      <li>{rich('money.lesson.further.network', { command: <code>{START_WITH_COINS}</code> })}</li>
      <li>{rich('money.lesson.further.manual', { path: <code>docs/coins.md</code> })}</li>
    </>
  ),
  endLabel: () => t('money.lesson.finish'),
};
