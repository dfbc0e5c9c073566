import { once } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { jsonLine, readJsonLine, readJsonLines } from './json-lines.js';

it('reads each value back, however the bytes are split', async () => {
  const bytes = Buffer.from(`${jsonLine({ text: 'zwölf\nlines' })}\n${jsonLine(0)}{"half`);
  const lines: unknown[] = [];
  const input = Readable.from([...bytes].map((byte) => Buffer.of(byte)));
  const reader = readJsonLines(input, (value, line) => lines.push(value ?? `not JSON: ${line}`));
  await once(reader, 'close');
  expect(lines).toEqual([{ text: 'zwölf\nlines' }, 'not JSON: ', 0, 'not JSON: {"half']);
});

it('returns the first line while the input is still open', async () => {
  const input = new PassThrough();
  input.write('1\n2\n');
  expect(await readJsonLine(input)).toBe(1);
});

it.each([
  ['1', 1],
  ['{"half', undefined],
  ['', undefined],
])('reads an input that ends after %j', async (text, value) => {
  expect(await readJsonLine(new PassThrough({ autoDestroy: false }).end(text))).toBe(value);
});

it('returns nothing from a destroyed input, and rejects with the error of a failed one', async () => {
  expect(await readJsonLine(new PassThrough().destroy())).toBeUndefined();
  await expect(readJsonLine(new PassThrough().destroy(new Error('reset')))).rejects.toThrow('reset');
});
