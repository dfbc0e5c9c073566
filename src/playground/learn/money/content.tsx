import { rich, t } from '../../../page/model/format.js';
import { RulesLink } from '../chapter-link.jsx';
import type { LessonContent } from '../chapter.js';
import { fees } from './chapters/fees.jsx';
import { paying } from './chapters/paying.jsx';
import { source } from './chapters/source.jsx';
import { twice } from './chapters/twice.jsx';
import { MONEY_CHAIN } from './lesson-chain.jsx';
import { endInSandbox, leaveOrEnterSandbox } from './sandbox-ending.js';

export const CONTENT: LessonContent = {
  title: () => t('top.money'),
  chapters: { source, paying, fees, twice },
  chain: { ...MONEY_CHAIN, leave: leaveOrEnterSandbox },
  further: () => (
    <>
      <li>{rich('learn.further.rules', { link: <RulesLink /> })}</li>
      <li>{rich('money.lesson.further.manual', { path: <code>docs/coins.md</code> })}</li>
    </>
  ),
  ending: { label: () => t('money.play.accept'), act: endInSandbox },
};
