import { describe, expect, it } from 'vitest';
import { excerpt, printable } from './printable.js';

describe('printable', () => {
  it('leaves ordinary text in any language unchanged, including tabs and newlines', () => {
    for (const text of ['hello', 'héllo\tthere\n', 'שלום', '日本語', '👩‍🚀 👩🏽‍🚀 ❤️‍🔥', 'می‌خواهم', 'क्‍ष', '<b>&amp;']) {
      expect(printable(text)).toBe(text);
    }
  });

  it('reveals control characters, direction marks and zero-width characters', () => {
    expect(printable('a\u0000b\u001b[31m')).toBe('a␀b␛[31m');
    expect(printable('abc\u202edef')).toBe('abc⟨U+202E⟩def');
    expect(printable('\ufeffx\u200by\u2066z\u007f')).toBe('⟨U+FEFF⟩x⟨U+200B⟩y⟨U+2066⟩z␡');
  });

  it('reveals joiners that join nothing or appear between non-joining letters', () => {
    expect(printable('pay\u200dpal x\u200cy \u200d')).toBe('pay⟨U+200D⟩pal x⟨U+200C⟩y ⟨U+200D⟩');
    expect(printable('👩\u200d')).toBe('👩⟨U+200D⟩');
  });

  it('reveals tags and variation selectors, which can carry a hidden text', () => {
    expect(printable('a\u{e0076}\u{e0100}\ufe0f\u034f')).toBe('a⟨U+E0076⟩⟨U+E0100⟩⟨U+FE0F⟩⟨U+034F⟩');
    expect(printable('1\ufe0f\u20e3 ❤\ufe0f\ufe0f')).toBe('1\ufe0f\u20e3 ❤\ufe0f⟨U+FE0F⟩');
  });

  it('reveals blank letters', () => {
    expect(printable('\u3164\u2800')).toBe('⟨U+3164⟩⟨U+2800⟩');
  });

  it('replaces a lone surrogate', () => {
    expect(printable('a\ud83d')).toBe('a\ufffd');
  });
});

describe('excerpt', () => {
  it('returns one line, truncated at a character boundary', () => {
    expect(excerpt('one\ntwo', 20)).toBe('one two');
    expect(excerpt('😀😀😀', 2)).toBe('😀😀…');
    expect(excerpt('x'.repeat(16_384), 5)).toBe('xxxxx…');
    expect(excerpt('hello', 5)).toBe('hello');
    const family = '👨‍👩‍👧‍👦';
    expect(excerpt(family.repeat(3), 2)).toBe(`${family}${family}…`);
    expect(excerpt(family.repeat(3), 3)).toBe(family.repeat(3));
    expect(excerpt(`a${'\u0301'.repeat(9_999)}`, 2).length).toBeLessThan(30);
  });

  it('makes whitespace-only text visible, so that it can be clicked', () => {
    expect(excerpt(' \t ', 20)).toBe('␠');
    expect(excerpt('', 20)).toBe('');
  });
});
