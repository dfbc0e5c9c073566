import { describe, expect, it } from 'vitest';
import { plainText } from './plain-text.js';

const TEXT = '{"id": "ab"}\r\n';

function bigEndian(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16();
}

describe('plainText', () => {
  it.each([
    ['plain UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
    ['UTF-16 with a byte order mark', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
    ['big-endian UTF-16', bigEndian(`\ufeff${TEXT}`)],
  ])('reads %s', (_, file) => {
    expect(plainText(file).toString()).toBe(TEXT);
  });

  it.each([
    ['nothing', []],
    ['zeros', Array<number>(100).fill(0)],
    ['UTF-16 without a byte order mark', [...Buffer.from(TEXT, 'utf16le')]],
  ])('leaves %s unchanged', (_, bytes) => {
    expect([...plainText(Uint8Array.from(bytes))]).toEqual(bytes);
  });
});
