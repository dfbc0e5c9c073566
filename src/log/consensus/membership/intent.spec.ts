import { expect, it } from 'vitest';
import { fileOf, GENESIS, versionsOf, member } from '../../../../test/support/member-versions.js';
import { memberLine } from '../../../../test/support/tlog.js';
import { versionZero } from './version.js';
import { intentOf } from './intent.js';

const UNTIL = 'valid-before="20270101Z"';
const [ACME, BOLT, CORP] = [memberLine('acme'), memberLine('bolt'), memberLine('corp')];
const VERSIONS = versionsOf([
  ['acme', 'bolt', 'gone'],
  ['acme', 'bolt'],
]);

it.each([
  ['same', 'the list in force', [BOLT, ACME, memberLine('gone', UNTIL)]],
  ['change', 'a new member', [ACME, BOLT, CORP]],
  ['change', 'an ended line', [ACME, memberLine('bolt', UNTIL)]],
  ['change', 'a stolen retired key', [ACME, BOLT, `# stolen ${memberLine('gone')}`]],
  ['stale', 'a missing line', [ACME]],
  ['stale', 'a retired key that votes', [ACME, BOLT, memberLine('gone')]],
  ['stale', 'a renamed key', [ACME, memberLine('dora', '', 'bolt')]],
  ['stale', 'two voting keys of one member', [ACME, BOLT, memberLine('bolt', 'namespaces="*"', 'new')]],
  ['stale', 'no voter', [memberLine('acme', UNTIL), memberLine('bolt', UNTIL)]],
])('returns "%s" for a file with %s', (kind, _, lines) => {
  expect(intentOf(VERSIONS, fileOf(...lines)).kind).toBe(kind);
});

it('records version 0 and all dated lines in version 1, including stolen ones', () => {
  const zero = ['acme', 'bolt', 'corp'].map(member);
  const file = fileOf(ACME, memberLine('bolt', UNTIL), `# stolen ${CORP}`);
  expect(intentOf([versionZero(GENESIS, zero)], file)).toMatchObject({
    proposal: {
      number: 1,
      after: GENESIS,
      members: [member('acme')],
      stolen: [member('corp').key],
      past: [zero],
      dated: zero,
    },
  });
});
