import { expect, it } from 'vitest';
import { fileOf, GENESIS, versionsOf, member } from '../../../../test/support/member-versions.js';
import { memberLine, ownKey } from '../../../../test/support/tlog.js';
import { endorsementBytes, isEndorsementOf, isVouchedFor } from './endorsement.js';
import { inForce } from './version.js';

const FILE = fileOf(...['acme', 'bolt', 'corp', 'dora'].map((name) => memberLine(name)));

function isVouched(members: readonly string[], endorsers: readonly string[], file = FILE): boolean {
  const keys = endorsers.map((label) => member(label).key);
  return isVouchedFor(inForce(versionsOf([members])), keys, file, member('dora').key);
}

it('binds an endorsement to its version and key', () => {
  const signature = Buffer.from(ownKey('acme').sign(endorsementBytes(GENESIS))).toString('hex');
  const { key } = member('acme');
  expect(isEndorsementOf(GENESIS, { key, signature })).toBe(true);
  expect(isEndorsementOf('cd'.repeat(32), { key, signature })).toBe(false);
  expect(isEndorsementOf(GENESIS, { key: member('bolt').key, signature })).toBe(false);
  expect(isEndorsementOf(GENESIS, { key, signature: 'abc' })).toBe(false);
});

it('needs a quorum of the other keys in the file', () => {
  const members = ['acme', 'bolt', 'corp'];
  expect(isVouched(members, ['acme', 'bolt'])).toBe(true);
  expect(isVouched(members, ['acme', 'acme', 'dora', 'eve'])).toBe(false);
  expect(isVouched(['dora'], [], fileOf(memberLine('dora')))).toBe(false);
});

it('rejects an old version in which keys that have left form a quorum', () => {
  expect(isVouched(['acme', 'gone', 'left'], ['acme', 'bolt'])).toBe(false);
  expect(isVouched(['acme', 'bolt', 'left'], ['acme', 'bolt'])).toBe(true);
});
