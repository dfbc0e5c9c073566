import { describe, expect, it } from 'vitest';
import { readStatement, statementOf, whyNotToSign } from './statement.js';

const hash = 'ab'.repeat(32);
const text = `minichain witness: block 812 is ${hash}. I checked it and all blocks before it. I sign no other block 812.`;

describe('a witness statement', () => {
  it('has a fixed text that parses back to its block', () => {
    expect(statementOf({ height: 812, hash })).toBe(text);
    expect(readStatement(text)).toEqual({ height: 812, hash });
    expect(readStatement(statementOf({ height: 0, hash }))).toEqual({ height: 0, hash });
  });

  it.each([
    ['a trailing line break', `${text}\n`],
    ['a leading space', ` ${text}`],
    ['another height at its end', text.replace('block 812.', 'block 813.')],
    ['a leading zero in the height', text.replaceAll('812', '0812')],
    ['a hash in upper case', text.replace(hash, hash.toUpperCase())],
    ['a shorter hash', text.replace(hash, hash.slice(2))],
    ['reword the text', text.replace('I checked', 'We checked')],
    ['more words', `${text} Really.`],
  ])('is not recognised with %s, but signing that text is still refused', (_, changed) => {
    expect(readStatement(changed)).toBeUndefined();
    expect(whyNotToSign(changed)).toContain('`minichain witness` does that');
  });

  it.each(['minichain members: version 2 after ab', ' \n MiniChain  MEMBERS : hello'])(
    'cannot be signed as an entry, and neither can the approval %j',
    (approval) => {
      expect(whyNotToSign(approval)).toContain('could approve a change of members');
    },
  );

  it.each([
    '{"key":"minichain/request"}',
    '{"key":["a","minichain/statement/ab"]}',
    '{"key":"a","\\u006bey":"minichain\\/request"}',
  ])('cannot be signed as an entry, and neither can the text with a reserved key %s', (reserved) => {
    expect(whyNotToSign(reserved)).toContain('could vouch for a history');
  });

  it('does not prevent similar texts from being signed', () => {
    expect(whyNotToSign('A minichain witness: what is that?')).toBeUndefined();
    expect(whyNotToSign('minichain witness')).toBeUndefined();
    expect(whyNotToSign('{"key":"minichain","note":"minichain/request"}')).toBeUndefined();
    expect(whyNotToSign(text)).toBeDefined();
  });
});
