import { expect, it } from 'vitest';
import { csvCell } from './csv.js';

it.each([
  ['=1+1', `"'=1+1"`],
  ['+1', `"'+1"`],
  ['-1', `"'-1"`],
  ['@SUM(A1)', `"'@SUM(A1)"`],
  [' =1', `"' =1"`],
  ['＝1', `"'＝1"`],
  ['a;=1\n"=2', `"a;'=1\n'""=2"`],
  ['Müller, "東京"\r\na-b=c', '"Müller, ""東京""\r\na-b=c"'],
])('escapes %j so that it is not run as a formula', (text, cell) => {
  expect(csvCell(text)).toBe(cell);
});
