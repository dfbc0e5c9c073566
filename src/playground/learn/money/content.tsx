import { rich, t } from '../../../page/model/format.js';
import { FIRST_MONEY_CHAPTER, FIRST_RULES_CHAPTER } from '../../../page/model/route.js';
import { RulesLink } from '../chapter-link.jsx';
import type { Course } from '../chapter.js';
import { CHAPTERS } from './chapters.js';
import { MONEY_CHAIN } from './lesson-chain.jsx';
import { endInSandbox, leaveOrEnterSandbox } from './sandbox-ending.js';

export const MONEY_COURSE: Course = {
  title: () => t('learn.toMoney'),
  firstNumber: FIRST_MONEY_CHAPTER,
  chapters: CHAPTERS,
  others: [
    { label: () => t('top.blocks'), number: 1 },
    { label: () => t('top.rules'), number: FIRST_RULES_CHAPTER },
  ],
  chain: { ...MONEY_CHAIN, leave: leaveOrEnterSandbox },
  further: () => (
    <>
      <li>{rich('learn.further.rules', { link: <RulesLink /> })}</li>
      <li>{rich('money.lesson.further.manual', { path: <code>docs/coins.md</code> })}</li>
    </>
  ),
  ending: { label: () => t('money.play.accept'), act: endInSandbox },
};
