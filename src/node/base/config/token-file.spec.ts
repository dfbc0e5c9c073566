import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { readTokenFile, strayPunctuationWarnings, type NamedToken } from './token-file.js';

const [ONE, TWO] = ['a1'.repeat(16), 'b2'.repeat(16)];

function read(content: string | Buffer) {
  const path = join(temporaryDirectory(), 'tokens.txt');
  writeFileSync(path, content);
  return readTokenFile(path);
}

it.each([
  ['UTF-8', (text: string) => text],
  ['UTF-8 with a byte order mark', (text: string) => `\ufeff${text}`],
  ['UTF-16', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')],
])('reads names, tokens, quotas and comments in %s', (_, encode) => {
  expect(read(encode(`# ours\r\n\r\nbilling\t${ONE}  1.5 MB # until May\r\nadmin ${TWO}`))).toEqual([
    { name: 'billing', spellings: [ONE], dailyBytes: 1_500_000 },
    { name: 'admin', spellings: [TWO], dailyBytes: undefined },
  ]);
});

it.each(['""', "''", '“”', '„“', '‘’', '«»', '``'])('reads words in the quotes %s', ([open, close]) => {
  const quoted = (text: string) => `${open}${text}${close}`;
  expect(read(`${quoted('billing')} ${quoted(ONE)} ${quoted('1 kB')} scope=${quoted('write')}`)).toEqual([
    { name: 'billing', spellings: [ONE, quoted(ONE)], dailyBytes: 1_000, scope: 'write' },
  ]);
});

it('reads a scope before the quota', () => {
  expect(read(`billing ${ONE} Scope=Read 5`)).toMatchObject([{ scope: 'read', dailyBytes: 5 }]);
});

it.each([
  ...['read', 'scope=', 'scope=root', 'scope = read', 'scope=read,write', 'scope=read scope=admin'].map((scope) => [
    `shop ${TWO} ${scope}`,
    'one of scope=read',
  ]),
  ...['key=', 'key = a', 'key=a key=b', 'key=my file', 'key="a b'].map((key) => [`shop ${TWO} ${key}`, 'key=PATH']),
  [`billing ${TWO} key=a`, 'need a key'],
  [`shop "${ONE}"`, 'the same token'],
  [`shop = "${TWO}"`, 'the token comes second'],
  [TWO, 'a name, a token'],
  [`${TWO} admin`, 'the name comes first'],
  ['admin short', '16 to 512'],
  [`admin ${ONE}`, 'the same token'],
  [`billing ${TWO} 5MB`, 'another quota'],
  [`write_token ${TWO}`, 'reserved'],
  ...['ten', '10.000', '1,5MB', '-1', '5 TB'].map((quota) => [`admin ${TWO} ${quota}`, 'a quota is']),
])('reports the line of an error without showing any token: %s', (line, reason) => {
  const problem = read(`billing ${ONE}\n${line}\n`);
  expect(problem).toMatch(new RegExp(`line 2: .*${reason}`));
  expect(problem).not.toMatch(/a1a1|b2b2/);
});

it.each([
  ['key=/read/write', '/read/write'],
  ['Key="/a #b"', '/a #b'],
  ['“key=/a b”', '/a b'],
  ["key='/a b'", '/a b'],
])('reads the signing key in %s', (word, keyPath) => {
  expect(read(`app ${ONE} 5 ${word} scope=write # "x"`)).toMatchObject([{ keyPath, dailyBytes: 5, scope: 'write' }]);
});

it('sees no key in a token or a comment', () => {
  expect(read(`# a b key=c\napp key=${ONE} # key=old`)).toEqual([{ name: 'app', spellings: [`key=${ONE}`] }]);
});

it.each([
  [`${ONE},`, 1],
  [`${ONE}; 5MB`, 1],
  [`"${ONE},"`, 1],
  [`"${ONE}",`, 0],
  [`${ONE},x`, 0],
])('warns of punctuation only if it becomes the end of the token: %s', (words, count) => {
  const warnings = strayPunctuationWarnings(read(`billing ${words}`) as NamedToken[]);
  expect(warnings).toHaveLength(count);
  expect(warnings.join()).not.toContain(ONE);
});
