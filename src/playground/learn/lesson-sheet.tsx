import type { JSX } from 'preact';
import { ARE_NODES_REACHABLE } from '../../page/model/capabilities.js';
import { t, type TextName } from '../../common/text/texts.js';
import { LanguageSwitch } from '../../page/language/language.jsx';
import { canReload } from '../../page/model/reload.js';
import { LESSONS, minutesOf, type Lesson } from './lessons.js';
import './lesson-sheet.css';

const QUESTIONS = ['owner', 'delete', 'power', 'bitcoin'] as const;
const WITH_PHONES = ['join', 'luck', 'write', 'speed'] as const;

/** Returns a text whose name comes from the table. lessons.spec.ts checks that these texts exist. */
const text = (name: string, values = {}): string => t(name as TextName, values);

/** @param topic the start of the names of a question's text and its answer's. */
const asked = (topic: string): JSX.Element => (
  <p key={topic}>
    <b>{text(`${topic}.ask`)}</b> {text(`${topic}.answer`)}
  </p>
);

const step = (topic: string, title: string, minutes = 5): JSX.Element => (
  <section key={topic}>
    <span class="faint">{t('sheet.minutes', { count: minutes })}</span>
    <span>{title}</span>
    {asked(topic)}
  </section>
);

function steps({ texts, chapters }: Lesson, start: string): JSX.Element[] {
  return chapters.flatMap(({ name, minutes }, i) =>
    minutes === undefined ? [] : step(`${start}.${name}`, `${i + 1}. ${text(`${texts}.${name}.title`)}`, minutes),
  );
}

function LaterLesson({ lesson }: { readonly lesson: Lesson }): JSX.Element {
  const start = `${lesson.sheetTexts ?? lesson.texts}.sheet`;
  return (
    <>
      <h2>{text(`${start}.title`)}</h2>
      <p>{text(`${start}.intro`, { minutes: minutesOf(lesson) })}</p>
      {steps(lesson, start)}
    </>
  );
}

/** A printable sheet for the teacher, with questions to ask and the answers that the class should learn. */
export function LessonSheet(): JSX.Element {
  const first = LESSONS[0]!;
  return (
    <main class="sheet">
      <nav>
        <LanguageSwitch isDisabled={!canReload.value} /> <button onClick={() => print()}>{t('sheet.print')}</button>
      </nav>
      <h1>{t('sheet.title')}</h1>
      <p>{t('sheet.intro', { minutes: minutesOf(first) })}</p>
      {steps(first, 'sheet')}
      {step('sheet.end', t('sheet.end.do'), first.closingMinutes)}
      <p>{t('sheet.more')}</p>
      <h2>{t('sheet.questions')}</h2>
      {QUESTIONS.map((topic) => asked(`sheet.${topic}`))}
      {ARE_NODES_REACHABLE && (
        <>
          <h2>{t('sheet.phones')}</h2>
          {WITH_PHONES.map((topic) => step(`sheet.${topic}`, t(`sheet.${topic}.do`)))}
        </>
      )}
      {LESSONS.slice(1).map((lesson) => (
        <LaterLesson key={lesson.name} lesson={lesson} />
      ))}
    </main>
  );
}
