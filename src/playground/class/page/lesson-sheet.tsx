import type { JSX } from 'preact';
import { t } from '../../../common/texts.js';
import { LanguageSwitch } from '../../../page/language/language.jsx';
import './lesson-sheet.css';

const CHAPTERS = [
  { name: 'block', number: 1, minutes: 6 },
  { name: 'work', number: 2, minutes: 7 },
  { name: 'past', number: 3, minutes: 8 },
  { name: 'fork', number: 5, minutes: 4 },
  { name: 'winner', number: 6, minutes: 5 },
  { name: 'cheating', number: 8, minutes: 10 },
] as const;
const QUESTIONS = ['owner', 'delete', 'power', 'bitcoin'] as const;
const WITH_PHONES = ['join', 'luck', 'write', 'speed'] as const;
type Topic = (typeof CHAPTERS)[number]['name'] | (typeof QUESTIONS | typeof WITH_PHONES)[number] | 'end';

const asked = (topic: Topic): JSX.Element => (
  <p key={topic}>
    <b>{t(`sheet.${topic}.ask`)}</b> {t(`sheet.${topic}.answer`)}
  </p>
);

const step = (topic: Topic, title: string, minutes = 5): JSX.Element => (
  <section key={topic}>
    <span class="faint">{t('sheet.minutes', { count: minutes })}</span>
    <span>{title}</span>
    {asked(topic)}
  </section>
);

/** A printable sheet for the teacher, with questions to ask and the answers that the class should learn. */
export function LessonSheet(): JSX.Element {
  return (
    <main class="sheet">
      <nav>
        <LanguageSwitch /> <button onClick={() => print()}>{t('sheet.print')}</button>
      </nav>
      <h1>{t('sheet.title')}</h1>
      <p>{t('sheet.intro')}</p>
      {CHAPTERS.map(({ name, number, minutes }) => step(name, `${number}. ${t(`learn.${name}.title`)}`, minutes))}
      {step('end', t('sheet.end.do'))}
      <p>{t('sheet.more')}</p>
      <h2>{t('sheet.questions')}</h2>
      {QUESTIONS.map(asked)}
      <h2>{t('sheet.phones')}</h2>
      {WITH_PHONES.map((topic) => step(topic, t(`sheet.${topic}.do`)))}
    </main>
  );
}
