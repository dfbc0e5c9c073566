import { Fragment, type JSX } from 'preact';

/**
 * Hyphenated words up to this length are kept on one line. Longer words may break anywhere, because a node name can
 * have 200 characters.
 */
const MAX_UNBROKEN_CHARS = 24;

export function wholeWords(text: string): JSX.Element[] {
  return text.split(' ').map(toWord);
}

/** Keeps a hyphenated word on one line. Browsers would otherwise break "node-1" after the hyphen. */
function toWord(word: string, index: number): JSX.Element {
  const isName = word.includes('-') && word.length <= MAX_UNBROKEN_CHARS;
  return (
    <Fragment key={index}>
      {index > 0 && ' '}
      {isName ? <span class="whole">{word}</span> : word}
    </Fragment>
  );
}
