// Sentences that keep user-supplied names apart from our own words, so that a name cannot pose as a conclusion.

/** The name of a file or member, or the text of an entry. */
export interface Name {
  readonly name: string;
  /** Whether to quote the name even if it is a single word. */
  readonly isText?: boolean;
  /** Overrides the length above which the name is shortened. */
  readonly maxChars?: number;
}

export type Sentence = readonly (string | Name)[];

const MAX_NAME_CHARS = 200;
const PLAIN_WORD = /^[\w./][\w.@/\\-]*$/;
/** Characters that are invisible, look like a space, or change the layout. */
const HIDDEN = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/gu;

/**
 * Template tag that builds a Sentence. Interpolated strings and numbers are treated as trusted text, so user-supplied
 * text must be passed as a Name. Nested sentences are inserted unchanged.
 */
export function say(words: TemplateStringsArray, ...values: readonly (string | number | Name | Sentence)[]): Sentence {
  return words.flatMap((word, at) => {
    const value = values[at] ?? [];
    return [word, typeof value === 'number' ? String(value) : value].flat();
  });
}

/** Joins items as "a, b and c". */
export function listOf(items: readonly Sentence[]): Sentence {
  return items.flatMap((item, at) => (at === 0 ? item : [at === items.length - 1 ? ' and ' : ', ', ...item]));
}

/** Shortens a name and writes its hidden characters as escapes. */
export function visible(name: string, maxChars: number = MAX_NAME_CHARS): string {
  // Keep the end of the name, because it distinguishes files in the same folder.
  const short = name.length > maxChars ? `${name.slice(0, maxChars / 2)}…${name.slice(1 - maxChars / 2)}` : name;
  return short.replaceAll(HIDDEN, (hidden) => `\\u{${hidden.codePointAt(0)!.toString(16)}}`);
}

/** Renders a sentence as plain text. Names are quoted unless they are a single ASCII word. */
export function textOf(sentence: Sentence): string {
  const parts = sentence.map((part) => {
    if (typeof part === 'string') return part;
    if (!part.isText && PLAIN_WORD.test(part.name)) return part.name;
    // Every kind of double quote is escaped, because a reader could mistake any of them for the end of the name.
    return `"${visible(part.name.replaceAll(/["\\“”„‟″＂]/g, '\\$&'), part.maxChars)}"`;
  });
  return parts.join('');
}

/** Formats a time as "21 December 2026, 00:35:21 UTC". */
export function momentInWords(seconds: number): string {
  const date = new Date(seconds * 1000);
  const day = date.toLocaleDateString('en-GB', { dateStyle: 'long', timeZone: 'UTC' });
  return `${day}, ${date.toISOString().slice(-13, -5)} UTC`;
}
