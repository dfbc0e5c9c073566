import type { JSX } from 'preact';
import { t } from '../../page/model/format.js';
import { Menu } from '../../page/ui/menu.jsx';
import { ChapterLink } from './chapter-link.jsx';
import { LESSONS, minutesOf, type Lesson } from './lessons.js';
import { isFinished, resumeAddress } from './progress.js';

export function LessonMenu(): JSX.Element {
  return (
    <Menu name={t('top.lessons')} label={t('top.lessons')}>
      {LESSONS.map((lesson, i) => (
        <LessonLink key={lesson.name} lesson={lesson} number={i + 1} />
      ))}
    </Menu>
  );
}

function LessonLink({ lesson, number }: { readonly lesson: Lesson; readonly number: number }): JSX.Element {
  const count = lesson.chapters.length;
  const done = lesson.chapters.filter((chapter) => isFinished(lesson, chapter)).length;
  return (
    <ChapterLink to={resumeAddress(lesson)}>
      <b>
        {number}. {t(`top.${lesson.menu}`)}
      </b>{' '}
      <span class="faint">{t('top.minutes', { minutes: minutesOf(lesson) })}</span>{' '}
      {done === count && <span class="progress finished">{t('top.finished')}</span>}
      {done > 0 && done < count && <span class="progress faint">{t('top.progress', { done, count })}</span>}{' '}
      <span class="about">{t(`top.${lesson.menu}.about`)}</span>
    </ChapterLink>
  );
}
