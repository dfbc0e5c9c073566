import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { listLanguages, readLanguage } from './language-folder.js';

const GOOD = '{\n"language.name": "Français"\n}';
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'languages-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

it('lists codes with a region or a script, and warns about other file names', () => {
  const codes = ['es-419', 'it', 'sr-Latn', 'zh-CN', 'zh-Hant-HK'];
  for (const name of [...codes, 'pt_BR', '._it']) writeFileSync(join(folder, `${name}.json`), GOOD);
  expect(listLanguages(folder)).toEqual({ codes, warnings: [expect.stringContaining('pt_BR.json is left out')] });
});

it('accepts a byte order mark', () => {
  writeFileSync(join(folder, 'fr-CA.json'), `\uFEFF${GOOD}`);
  expect(readLanguage('fr-CA', folder)).toEqual({ 'language.name': 'Français' });
});

it.each([
  ['is not UTF-8 (line 2): save it again', Buffer.from(GOOD, 'latin1')],
  ['is not UTF-8 (line 1): save it again', Buffer.from(`\uFEFF${GOOD}`, 'utf16le')],
  ['is not valid JSON', '{"a": "b",}'],
  ['is not an object', 'null'],
  ['has no text for "a"', '{"a": 1}'],
  ['has the invalid "language.locale" "fr_CA"', '{"language.locale": "fr_CA"}'],
])('reports a file that %s', (fault, content) => {
  writeFileSync(join(folder, 'fr-CA.json'), content);
  expect(() => readLanguage('fr-CA', folder)).toThrow(`fr-CA.json ${fault}`);
});
