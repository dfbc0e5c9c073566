import { createHash } from 'node:crypto';
import { brotliCompressSync, deflateRawSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { searchText } from './search-text.js';

it('does not miss a text whose charset the node could not convert, or was told wrongly', () => {
  expect(searchText({ text: 'A\0\0\0d\0\0\0a\0\0\0' }, { containing: 'Ada' }).kind).toBe('match');
  expect(searchText({ text: 'user ZoÃ«' }, { containing: 'Zoë' }).kind).toBe('match');
  expect(searchText({ text: Buffer.from('user Ada').toString('utf16le') }, { containing: 'Ada' }).kind).toBe('match');
});

it.each([
  ['Cyrillic in UTF-32', { text: '\x2f\x04\0\0\x3d\x04\0\0' }, 'Ян'],
  ['Korean in EUC-KR', { text: '', base64: Buffer.from('b9e6', 'hex').toString('base64') }, '방'],
])('reports that it cannot search %s', (_, content, containing) => {
  expect(searchText(content, { containing }).kind).toBe('unsearchable');
});

it.each(['Ada', 'Zoë', 'Ян', 'B'])('has no doubt that a readable text lacks %s', (containing) => {
  expect(searchText({ text: 'user 方 あ' }, { containing }).kind).toBe('none');
});

it.each([
  ['Alessandro', 'Maria D’Alessandro', 'longer-word'],
  ['Dominik', 'Dominikę Nowak', 'longer-word'],
  ['Sean O’Brien', "'Sean O''Brien'", 'match'],
  ["Sean O'Brien", 'Sean\u00A0O’Brien', 'match'],
])('finds %s in %s as a %s', (containing, text, kind) => {
  expect(searchText({ text }, { containing }).kind).toBe(kind);
});

const bytesOf = (seed: number, length: number): Buffer =>
  createHash('shake256', { outputLength: length }).update(String(seed)).digest();

describe.each([
  ['raw DEFLATE', (text: string) => deflateRawSync(text)],
  ['Brotli', (text: string) => brotliCompressSync(text, { params: { 1: 1 } })],
])('%s in base64', (_, pack) => {
  const xml = (more = ''): string => `<LogoutRequest ID="_4f1c">${more}<NameID>Ada</NameID></LogoutRequest>`;
  const kindOf = (text: string, containing = 'Ada'): string => searchText({ text }, { containing }).kind;

  it('is searched in a query and after a path or a prefix', () => {
    const query = `GET /slo?SAMLRequest=${encodeURIComponent(pack(xml()).toString('base64'))} 302`;
    expect([kindOf(query), kindOf(query, 'Zoë')]).toEqual(['match', 'none']);
    for (const prefix of ['GET /view/page/', 'Cookie: sess_'])
      expect(kindOf(prefix + pack(xml()).toString('base64url'))).toBe('match');
  });

  it('is searched although it is longer than a token', () => {
    const text = pack(xml(bytesOf(1, 9_000).join('; '))).toString('base64');
    expect([kindOf(text), kindOf(text, 'Zoë')]).toEqual(['match', 'none']);
  });

  it('is unsearchable beyond 1 MiB for the record', () => {
    const [one, other] = ['. ', '! '].map((filler) => pack(`Hi there${filler.repeat(300_000)}`).toString('base64'));
    expect([kindOf(one!), kindOf(`${one} ${other}`)]).toEqual(['none', 'unsearchable']);
  });
});

it('takes no token for compressed data', () => {
  const tokens = Array.from({ length: 1_000 }, (_, seed) => bytesOf(seed, 12 + (seed % 60)).toString('base64url'));
  expect(tokens.filter((text) => searchText({ text }, { containing: 'Zoë' }).kind !== 'none')).toEqual([]);
});
