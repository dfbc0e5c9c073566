import { execFileSync } from 'node:child_process';
import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { versionsOf } from '../../../../test/support/member-versions.js';
import { removableDirectory } from '../../../../test/support/removable-directory.js';
import { memberLine } from '../../../../test/support/tlog.js';
import { writeExport } from '../../../log/consensus/membership/export.js';
import { readMemberList } from './member-files.js';

const directory = removableDirectory();
const path = join(directory.path, 'members.txt');
afterAll(() => directory.remove());

it.each([
  [memberLine('"a\tb"'), /control character in the name on line 2/],
  [memberLine('bolt', 'namespaces="git, minichain/*"'), /space in the namespaces on line 2/],
  [memberLine('bolt', '', 'acme'), /twice.*line 2/],
  [memberLine('acme', '', 'new'), /two keys of acme.*line 2/],
  [`# stolen ${memberLine('acme')}`, /no member that can vote/],
  ['bolt\n', /line 2 of the list/],
])('rejects a list whose second line is %j', (line, reason) => {
  writeFileSync(path, memberLine('acme') + line);
  expect(readMemberList(path)).toMatch(reason);
});

it('ignores the versions in an edited export', () => {
  writeFileSync(path, writeExport(versionsOf([['Acme Corp']])) + memberLine('bolt'));
  expect(readMemberList(path)).toMatchObject({ lines: [{ names: ['Acme Corp'] }, { names: ['bolt'] }] });
});

it('does not read a huge file', () => {
  writeFileSync(path, '');
  truncateSync(path, 100_000_000);
  expect(readMemberList(path)).toBe('is larger than 1 MiB');
});

it('does not wait for a FIFO', () => {
  const fifo = join(directory.path, 'fifo');
  execFileSync('mkfifo', [fifo]);
  expect(readMemberList(fifo)).toContain('not a regular file');
});
