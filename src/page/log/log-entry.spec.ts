import { expect, it } from 'vitest';
import { isNodeEntry } from './log-entry.js';

it.each([
  ['{"key":"minichain/request"}', 'SHA256:a', true],
  ['minichain members: version 1 after 00', 'SHA256:a', true],
  ['{"key":"minichain/request"}', null, false],
  ['{"key":["minichain/request","order/9"]}', 'SHA256:a', false],
  ['see minichain/request', 'SHA256:a', false],
])('%s by %s counts as written by a node: %s', (data, author, expected) => {
  expect(isNodeEntry({ id: '', data, author })).toBe(expected);
});
