import { rich, t } from '../../../page/model/format.js';
import { FIRST_MONEY_CHAPTER, FIRST_RULES_CHAPTER, learn } from '../../../page/model/route.js';
import { RulesLink } from '../chapter-link.jsx';
import type { Course } from '../chapter.js';
import { loadSandbox } from '../offers.jsx';
import { leaveAfterLesson } from '../switch-chain.js';
import { CHAPTERS } from './chapters.js';
import { enterChain, isInUse } from './lesson-chain.jsx';

let isSandboxNext = false;

function endInSandbox(): void {
  isSandboxNext = true;
  learn(undefined);
}

/** Going straight to the sandbox saves the nodes a restart. */
async function leave(): Promise<void> {
  if (!isSandboxNext) return leaveAfterLesson();
  isSandboxNext = false;
  await (await loadSandbox()).enterSandbox();
}

export const MONEY_COURSE: Course = {
  title: () => t('learn.toMoney'),
  firstNumber: FIRST_MONEY_CHAPTER,
  chapters: CHAPTERS,
  others: [
    { label: () => t('top.blocks'), number: 1 },
    { label: () => t('top.rules'), number: FIRST_RULES_CHAPTER },
  ],
  chain: { isInUse, enter: enterChain, leave },
  further: () => (
    <>
      <li>{rich('learn.further.rules', { link: <RulesLink /> })}</li>
      <li>{rich('money.lesson.further.manual', { path: <code>docs/coins.md</code> })}</li>
    </>
  ),
  ending: { label: () => t('money.play.accept'), act: endInSandbox },
};
