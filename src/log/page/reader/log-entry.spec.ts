import { expect, it } from 'vitest';
import { wrapRecord } from '../../common/records/envelope.js';
import { isNodeEntry, searchedText, setMemberKeys } from './log-entry.js';

it.each([
  ['{"key":"minichain/request"}', 'SHA256:a', true],
  ['minichain members: version 1 after 00', 'SHA256:a', true],
  ['{"key":"minichain/request"}', null, false],
  ['{"key":["minichain/request","order/9"]}', 'SHA256:a', false],
  ['see minichain/request', 'SHA256:a', false],
])('%s by %s counts as written by a node: %s', (data, author, expected) => {
  setMemberKeys([]);
  expect(isNodeEntry({ id: '', data, author })).toBe(false);
  setMemberKeys([String(author)]);
  expect(isNodeEntry({ id: '', data, author })).toBe(expected);
});

it.each([
  ['C:\\data', 'opened C:\\data'],
  ['C:\\data\\ü', '{"path":"C:\\\\data\\\\\\u00fc"}'],
  ['Rotterdam', Buffer.from('Müller Rotterdam', 'latin1')],
  ['app/web', 'a'],
])('finds %s in a wrapped record, but not the fields of its envelope', (word, record) => {
  const text = searchedText({ data: wrapRecord({ keys: ['app/web'], run: 'r', seq: 302 }, record)[0]! });
  expect(text).toContain(word);
  expect(text).not.toMatch(/302|line/);
});
