import { rich, t } from '../../../page/model/format.js';
import { ChapterLink } from '../chapter-link.jsx';
import type { LessonContent } from '../chapter.js';
import { MONEY_CHAIN } from '../money/lesson-chain.jsx';
import { leaveAfterLesson } from '../switch-chain.js';
import { bitcoin } from './bitcoin/chapter.jsx';
import { hard } from './chapters/hard.jsx';
import { soft } from './chapters/soft.jsx';

export const CONTENT: LessonContent = {
  title: () => t('top.rules'),
  chapters: { soft, hard, bitcoin },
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
