// Sentences that keep users' names apart from our own words, so that a name cannot pose as a verdict.

/** The name of a file or member, or the text of an entry. */
export interface Name {
  readonly name: string;
  /** Quote it even if it is a single word. */
  readonly isText?: boolean;
  /** Replaces the usual length above which it is shortened. */
  readonly maxChars?: number;
}

export type Sentence = readonly (string | Name)[];

const MAX_NAME_CHARS = 200;
const PLAIN_WORD = /^[\w./][\w.@/\\-]*$/;
/** Characters that are invisible, look like a space, or change the layout. */
const HIDDEN = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/gu;

/** A template tag: strings and numbers are our own words, and sentences are inserted whole. */
export function say(words: TemplateStringsArray, ...values: readonly (string | number | Name | Sentence)[]): Sentence {
  return words.flatMap((word, at) => {
    const value = values[at] ?? [];
    return [word, typeof value === 'number' ? String(value) : value].flat();
  });
}

/** "a, b and c" */
export function listOf(items: readonly Sentence[]): Sentence {
  return items.flatMap((item, at) => (at === 0 ? item : [at === items.length - 1 ? ' and ' : ', ', ...item]));
}

/** Shortens a name and writes its hidden characters as escapes. */
export function visible(name: string, most: number = MAX_NAME_CHARS): string {
  // The end stays, since it tells the files of one folder apart.
  const short = name.length > most ? `${name.slice(0, most / 2)}…${name.slice(1 - most / 2)}` : name;
  return short.replaceAll(HIDDEN, (hidden) => `\\u{${hidden.codePointAt(0)!.toString(16)}}`);
}

/** As plain text, in which every name that is more than one ASCII word is quoted. */
export function textOf(sentence: Sentence): string {
  const parts = sentence.map((part) => {
    if (typeof part === 'string') return part;
    if (!part.isText && PLAIN_WORD.test(part.name)) return part.name;
    // Every kind of double quote is escaped, since a reader could take any of them for the end of the name.
    return `"${visible(part.name.replaceAll(/["\\“”„‟″＂]/g, '\\$&'), part.maxChars)}"`;
  });
  return parts.join('');
}

/** "21 December 2026, 00:35:21 UTC" */
export function momentInWords(seconds: number): string {
  const date = new Date(seconds * 1000);
  const day = date.toLocaleDateString('en-GB', { dateStyle: 'long', timeZone: 'UTC' });
  return `${day}, ${date.toISOString().slice(-13, -5)} UTC`;
}
