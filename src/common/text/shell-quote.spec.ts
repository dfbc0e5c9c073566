import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { shellQuote, shellWord } from './shell-quote.js';

describe('shell quoting', () => {
  it.each(['', 'plain', "it's", `'"'"'`, '$HOME `id` \\ ! *', 'two\nlines', '~', '{"a": ["b"]}'])(
    'passes %j through a shell unchanged',
    (text) => {
      for (const word of [shellQuote(text), shellWord(text)]) {
        expect(execFileSync('sh', ['-c', `printf '%s,' ${word} end`], { encoding: 'utf8' })).toBe(`${text},end,`);
      }
    },
  );

  it('shellWord adds quotes only if they are needed', () => {
    expect(['http://127.0.0.1:8091/a-b', 'a?b', ''].map(shellWord)).toEqual([
      'http://127.0.0.1:8091/a-b',
      "'a?b'",
      "''",
    ]);
  });
});
