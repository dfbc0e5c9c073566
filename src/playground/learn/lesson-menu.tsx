import type { JSX } from 'preact';
import { t } from '../../page/model/format.js';
import {
  FIRST_MONEY_CHAPTER,
  FIRST_NETWORK_CHAPTER,
  FIRST_RULES_CHAPTER,
  FIRST_WALLETS_CHAPTER,
  LAST_CHAPTER,
} from '../../page/model/route.js';
import { Menu } from '../../page/ui/menu.jsx';
import { ChapterLink } from './chapter-link.jsx';
import { isFinished } from './progress.js';

const LESSONS = [
  { name: 'blocks', firstChapter: 1, lastChapter: FIRST_MONEY_CHAPTER - 1, minutes: 45 },
  { name: 'money', firstChapter: FIRST_MONEY_CHAPTER, lastChapter: FIRST_RULES_CHAPTER - 1, minutes: 25 },
  { name: 'rules', firstChapter: FIRST_RULES_CHAPTER, lastChapter: FIRST_NETWORK_CHAPTER - 1, minutes: 20 },
  { name: 'net', firstChapter: FIRST_NETWORK_CHAPTER, lastChapter: FIRST_WALLETS_CHAPTER - 1, minutes: 20 },
  { name: 'wallets', firstChapter: FIRST_WALLETS_CHAPTER, lastChapter: LAST_CHAPTER, minutes: 25 },
] as const;

export function LessonMenu(): JSX.Element {
  return (
    <Menu name={t('top.lessons')} label={t('top.lessons')}>
      {LESSONS.map((lesson, i) => (
        <LessonLink key={lesson.name} lesson={lesson} number={i + 1} />
      ))}
    </Menu>
  );
}

interface LessonLinkProps {
  readonly lesson: (typeof LESSONS)[number];
  readonly number: number;
}

/** The link exists only while the menu is open, so it also shows the progress that another tab has made. */
function LessonLink({ lesson: { name, firstChapter, lastChapter, minutes }, number }: LessonLinkProps): JSX.Element {
  const count = lastChapter - firstChapter + 1;
  const done = Array.from({ length: count }, (_, i) => firstChapter + i).filter(isFinished).length;
  return (
    <ChapterLink to={firstChapter}>
      <b>
        {number}. {t(`top.${name}`)}
      </b>{' '}
      <span class="faint">{t('top.minutes', { minutes })}</span>{' '}
      {done === count && <span class="progress finished">{t('top.finished')}</span>}
      {done > 0 && done < count && <span class="progress faint">{t('top.progress', { done, count })}</span>}{' '}
      <span class="about">{t(`top.${name}.about`)}</span>
    </ChapterLink>
  );
}
