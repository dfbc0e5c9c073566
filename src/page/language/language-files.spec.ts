import { globSync, readFileSync } from 'node:fs';
import { afterEach, expect, it } from 'vitest';
import { IS_LONG } from '../../../test/support/scale.js';
import { addTexts, t } from '../../common/text/texts.js';
import { LESSONS } from '../../playground/learn/lessons.js';
import { CODES, faultOf, textsOf } from './language-files.js';
import { readLanguage } from './language-folder.js';

/** Texts whose names begin with one of these may lack translations. `npm run test:long` allows none, before a release. */
const UNTRANSLATED: string[] = [];

const english = readLanguage('en');
afterEach(() => addTexts(english));

it.each(CODES)('%s.json has exactly the keys and placeholders of en.json', (code) => {
  const texts = readLanguage(code);
  const faults = Object.keys({ ...english, ...texts }).flatMap((name) => {
    if (!IS_LONG && !(name in texts) && UNTRANSLATED.some((prefix) => name.startsWith(prefix))) return [];
    const fault = name in english ? faultOf(texts[name], english[name]!) : 'is not in en.json';
    return fault === undefined ? [] : `${name} ${fault}`;
  });
  expect(faults).toEqual([]);
  expect(Intl.PluralRules.supportedLocalesOf(texts['language.locale'])).toHaveLength(1);
});

it('every text is used in the source code', () => {
  const source = globSync('src/**/*.{ts,tsx}')
    .map((path) => readFileSync(path, 'utf8'))
    .join();
  const built = [...source.matchAll(/`([a-z]+\.[\w.-]*)\$\{/g)].map(([, start]) => start!);
  for (const { texts, sheetTexts = texts, chapters } of LESSONS)
    built.push(
      `${sheetTexts}.sheet.`,
      ...chapters.flatMap(({ name }) => ['title', 'intro', 'story'].map((part) => `${texts}.${name}.${part}`)),
    );
  const quoted = new Set([...source.matchAll(/(?<=(['"]))[\w.-]+(?=\1)/g)].map(([name]) => name));
  const isUsed = (name: string): boolean => quoted.has(name) || built.some((start) => name.startsWith(start));
  expect(Object.keys(english).filter((name) => name !== 'about' && !isUsed(name))).toEqual([]);
});

it.each([
  [undefined, 'is missing'],
  ['{wer} hat {n}', 'has the placeholders (n, wer), but English has (n, who)'],
  ['{who} hat {n', 'has a brace that is not part of a placeholder'],
  ['{who} {n, plural, one {Block}}', 'has a plural without "other"'],
  ['{n, plural, one {einer} other {{who} hat #}}', undefined],
])('checks the translation %s and reports: %s', (text, fault) => {
  expect(faultOf(text, '{who} has {n}')).toBe(fault);
});

it('falls back to English for missing or invalid translations', () => {
  expect(textsOf({ 'language.name': 'Italiano', 'language.choose': '{x}' }, /^language\./)).toEqual({
    'language.name': 'Italiano',
    'language.locale': 'en-GB',
    'language.choose': 'Language',
  });
});

it.each([
  ['de', 1_204, ['A', '{n}#'], 'A und {n}# are: 1.204 many'],
  ['fr', 0, ['A'], 'A is: 0 single'],
  ['es', 2, ['A', 'B', 'Iris'], 'A, B e Iris are: both'],
])('numbers, lists and plurals follow the rules of %s', (tag, n, who, said) => {
  const text = '{who} {who, plural, one {is} other {are}}: {n, plural, =2 {both} one {# single} other {# many}}';
  addTexts({ 'language.locale': tag, about: text });
  expect(t('about', { n, who })).toBe(said);
});
