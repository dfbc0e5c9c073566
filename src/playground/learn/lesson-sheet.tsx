import type { JSX } from 'preact';
import { ARE_NODES_REACHABLE } from '../../page/model/capabilities.js';
import { t } from '../../common/text/texts.js';
import { LanguageSwitch } from '../../page/language/language.jsx';
import { canReload } from '../../page/model/reload.js';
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
const MONEY_CHAPTERS = [
  { name: 'source', title: 'money.source.title', minutes: 5 },
  { name: 'paying', title: 'money.paying.title', minutes: 7 },
  { name: 'fees', title: 'money.fees.title', minutes: 4 },
  { name: 'twice', title: 'money.twice.title', minutes: 9 },
] as const;
const MONEY_MINUTES = MONEY_CHAPTERS.reduce((sum, { minutes }) => sum + minutes, 0);
const RULES_CHAPTERS = [
  { name: 'soft', minutes: 7 },
  { name: 'hard', minutes: 7 },
  { name: 'bitcoin', minutes: 6 },
] as const;
const NETWORK_CHAPTERS = [
  { name: 'travel', title: 'net.travel.title' },
  { name: 'join', title: 'net.join.title' },
  { name: 'stop', title: 'net.stop.title' },
  { name: 'stale', title: 'net.stale.title' },
] as const;
const WALLETS_CHAPTERS = ['keys', 'bytes', 'cut', 'forge', 'hide'] as const;

/** The start of the names of a question's text and its answer's. */
type Topic =
  | `sheet.${(typeof CHAPTERS)[number]['name'] | (typeof QUESTIONS | typeof WITH_PHONES)[number] | 'end'}`
  | `money.lesson.sheet.${(typeof MONEY_CHAPTERS)[number]['name']}`
  | `rules.sheet.${(typeof RULES_CHAPTERS)[number]['name']}`
  | `net.sheet.${(typeof NETWORK_CHAPTERS)[number]['name']}`
  | `light.sheet.${(typeof WALLETS_CHAPTERS)[number]}`;

const asked = (topic: Topic): JSX.Element => (
  <p key={topic}>
    <b>{t(`${topic}.ask`)}</b> {t(`${topic}.answer`)}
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
        <LanguageSwitch isDisabled={!canReload.value} /> <button onClick={() => print()}>{t('sheet.print')}</button>
      </nav>
      <h1>{t('sheet.title')}</h1>
      <p>{t('sheet.intro')}</p>
      {CHAPTERS.map(({ name, number, minutes }) =>
        step(`sheet.${name}`, `${number}. ${t(`learn.${name}.title`)}`, minutes),
      )}
      {step('sheet.end', t('sheet.end.do'))}
      <p>{t('sheet.more')}</p>
      <h2>{t('sheet.questions')}</h2>
      {QUESTIONS.map((topic) => asked(`sheet.${topic}`))}
      {ARE_NODES_REACHABLE && (
        <>
          <h2>{t('sheet.phones')}</h2>
          {WITH_PHONES.map((topic) => step(`sheet.${topic}`, t(`sheet.${topic}.do`)))}
        </>
      )}
      <h2>{t('money.lesson.sheet.title')}</h2>
      <p>{t('money.lesson.sheet.intro', { minutes: MONEY_MINUTES })}</p>
      {MONEY_CHAPTERS.map(({ name, title, minutes }, i) =>
        step(`money.lesson.sheet.${name}`, `${i + 1}. ${t(title)}`, minutes),
      )}
      <h2>{t('rules.sheet.title')}</h2>
      <p>{t('rules.sheet.intro')}</p>
      {RULES_CHAPTERS.map(({ name, minutes }, i) =>
        step(`rules.sheet.${name}`, `${i + 1}. ${t(`rules.${name}.title`)}`, minutes),
      )}
      <h2>{t('net.sheet.title')}</h2>
      <p>{t('net.sheet.intro')}</p>
      {NETWORK_CHAPTERS.map(({ name, title }, i) => step(`net.sheet.${name}`, `${i + 1}. ${t(title)}`))}
      <h2>{t('light.sheet.title')}</h2>
      <p>{t('light.sheet.intro')}</p>
      {WALLETS_CHAPTERS.map((name, i) => step(`light.sheet.${name}`, `${i + 1}. ${t(`light.${name}.title`)}`))}
    </main>
  );
}
