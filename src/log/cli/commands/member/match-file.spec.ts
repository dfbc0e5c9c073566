import { describe, expect, it } from 'vitest';
import { fileOf, versionsOf, member, successorOf, withVersion } from '../../../../../test/support/member-versions.js';
import { memberLine } from '../../../../../test/support/tlog.js';
import type { Members } from '../../../../client/answers.js';
import { fingerprintOfFile, fingerprintOfVersions, writeExport } from '../../../consensus/membership/export.js';
import type { ListVersions } from '../../../consensus/membership/version.js';
import { matchFile, type FileMatch } from './match-file.js';

const FIRST = versionsOf([['acme', 'bolt']]);
const SECOND = withVersion(FIRST, successorOf(FIRST, ['acme', 'bolt', 'corp']), 3_000);
const THIRD = withVersion(SECOND, successorOf(SECOND, ['acme', 'corp'], { stolen: [member('bolt').key] }), 4_000);
const GENESIS = FIRST[0].id;
const PLAIN = memberLine('acme') + memberLine('bolt');
const DATED = PLAIN + memberLine('corp', 'valid-after="20260101Z"');

function viewOf(stages: readonly ListVersions[], state: 'same' | 'stale' = 'same'): Members {
  const versions = stages.map((stage) => {
    const { number, id, block, members, stolen } = stage.at(-1)!;
    const fingerprint = fingerprintOfVersions(stage);
    const fileFingerprint = fingerprintOfFile(fileOf(...members.map(({ name }) => memberLine(name))), GENESIS);
    const rest = { since: null, members: [], isRecovery: false };
    return { number, id, block, fingerprint, fileFingerprint, stolen: stolen.map(() => 'SHA256:bolt'), ...rest };
  });
  const file = { state, problem: null, fingerprint: fingerprintOfFile(fileOf(DATED), GENESIS) };
  const empty = { final: null, list: null, members: [], miner: null, problem: null, obstacles: [], alarms: [] };
  return { ...empty, summary: '', versions, file };
}

const match = (text: string, view = viewOf([FIRST, SECOND]), genesis = GENESIS): FileMatch =>
  matchFile(Buffer.from(text), view, genesis);

describe.each([
  ['export', writeExport(FIRST)],
  ['plain', PLAIN],
])('a file of the kind %s', (kind, text) => {
  it('matches its version regardless of line endings and encoding', () => {
    const utf16 = Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');
    expect(matchFile(utf16, viewOf([FIRST]), GENESIS)).toMatchObject({ kind, version: 1, isCurrent: true });
  });

  it('is reported as outdated after a change, and must not be confirmed after a theft', () => {
    expect(match(text)).toMatchObject({ kind, version: 1, isCurrent: false, stolenSince: [] });
    expect(match(text).sentence).toContain('but version 2 is in force');
    expect(match(text, viewOf([FIRST, SECOND, THIRD])).sentence).toMatch(
      /SHA256:bolt was declared stolen.*do not confirm/,
    );
  });
});

it.each([
  ['added dates', memberLine('acme') + memberLine('bolt', 'valid-before="20190101Z"')],
  ['a missing member', memberLine('acme')],
  ['an edited export', writeExport(FIRST).replace(/^bolt /m, 'bolt2 ')],
  ['an export of an unknown version', writeExport(THIRD)],
  ['no keys', '# empty\n'],
  ['a malformed line', 'acme\n'],
])('a file with %s matches nothing', (_, text) => {
  expect(match(text)).toMatchObject({
    kind: 'none',
    version: null,
    sentence: expect.stringContaining('do not confirm it'),
  });
});

it('an export of another network matches nothing', () => {
  expect(match(writeExport(FIRST), viewOf([FIRST]), '12'.repeat(32))).toMatchObject({
    kind: 'none',
    sentence: expect.stringContaining('another network'),
  });
});

it("the node's own file with dates matches no version", () => {
  expect(match(DATED)).toMatchObject({ kind: 'own', version: null });
  expect(match(DATED, viewOf([FIRST], 'stale')).sentence).toContain('do not confirm it');
});
