// Translated texts for the pages. Each text has a name and is defined in languages/ (docs/teaching.md).
import type english from '../languages/en.json';
import { count as englishCount } from './words.js';

export type TextName = keyof typeof english;
/** A value for a placeholder. Numbers and lists are formatted for the current language. */
type Value = string | number | readonly string[];

/** Matches `{name}` or `{name, plural, =0 {none} one {# block} other {# blocks}}`, a subset of ICU's MessageFormat. */
export const PLACEHOLDER = /\{(\w+)(?:, plural,((?: =?\w+ \{(?:[^{}]|\{\w+\})*\})+))?\}/g;
export const FORM = / (=?\w+) \{((?:[^{}]|\{\w+\})*)\}/g;

const texts: Record<string, string> = {};
let rules: { numbers: Intl.NumberFormat; lists: Intl.ListFormat; plurals: Intl.PluralRules } | undefined;

export function addTexts(more: Readonly<Record<string, string>>): void {
  Object.assign(texts, more);
  rules = undefined;
}

/** Returns the locale tag of the current language, for `Intl`. */
export const locale = (): string => texts['language.locale']!;

/** Creates the formatters on first use, because loading locale data takes 20 ms. */
function intl(): NonNullable<typeof rules> {
  const tag = locale();
  return (rules ??= {
    numbers: new Intl.NumberFormat(tag),
    lists: new Intl.ListFormat(tag),
    plurals: new Intl.PluralRules(tag),
  });
}

/** English counts need no locale data, which spares each node and short command its cost. */
const isEnglishCount = (value: number): boolean => Number.isSafeInteger(value) && locale() === 'en-GB';

function pluralForm(amount: number): string {
  if (isEnglishCount(amount)) return amount === 1 ? 'one' : 'other';
  return intl().plurals.select(amount);
}

export const count = (value: number): string =>
  isEnglishCount(value) ? englishCount(value) : intl().numbers.format(value);
export const list = (words: readonly string[]): string => intl().lists.format(words);

/** Returns the named text with its placeholders filled. For a list, the length selects the plural form. */
export function t(name: TextName, values: Readonly<Record<string, Value>> = {}): string {
  return rich<never>(name, values).join('');
}

/** Like t, for a sentence whose placeholders contain links or other elements. */
export function rich<T extends object>(name: TextName, values: Readonly<Record<string, Value | T>>): (string | T)[] {
  const chosen = (texts[name] ?? name).replaceAll(PLACEHOLDER, (whole, placeholder: string, forms?: string) => {
    if (forms === undefined) return whole;
    const value = values[placeholder];
    const amount = Array.isArray(value) ? value.length : Number(value);
    const byName = new Map([...forms.matchAll(FORM)].map(([, form, text]) => [form, text]));
    const text = byName.get(`=${amount}`) ?? byName.get(pluralForm(amount)) ?? byName.get('other')!;
    return text.replaceAll('#', count(amount));
  });
  return chosen.split(/\{(\w+)\}/).map((part, at) => {
    const value = at % 2 === 0 ? part : values[part];
    return typeof value === 'number' ? count(value) : Array.isArray(value) ? list(value) : (value as string | T);
  });
}
