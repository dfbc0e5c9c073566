import { expect, it } from 'vitest';
import { fileOf, versionsOf, member, successorOf, withVersion } from '../../../../test/support/member-versions.js';
import { memberLine } from '../../../../test/support/tlog.js';
import { gradeSignatures, rosterOfFile, rosterOfVersions, type Grading, type Roster } from './roster.js';

const FOUNDERS = ['acme', 'bolt', 'corp'];
const DATE = Date.UTC(2027, 0, 1) / 1000;
const [SINCE, UNTIL] = ['valid-after="20270101Z"', 'valid-before="20270101Z"'];
const [ACME, BOLT, CORP] = [memberLine('acme'), memberLine('bolt'), memberLine('corp')];

/** All versions take effect at the time 2,000. */
const versions = (...lists: string[][]): Roster => rosterOfVersions(versionsOf(lists));

function graded(roster: Roster, times: Readonly<Record<string, number>>): Grading | undefined {
  return gradeSignatures(
    roster,
    Object.entries(times).map(([label, time]) => ({ key: member(label).key, time })),
  );
}

it('grades by the list that has a quorum', () => {
  const roster = versions(['acme'], FOUNDERS, [...FOUNDERS, 'dora']);
  expect(graded(roster, { acme: 1, bolt: 2, dora: 3 })).toMatchObject({ grade: 'full', time: 3, needed: 3 });
  expect(graded(roster, { acme: 1, bolt: 2 })).toMatchObject({ grade: 'earlier', time: 2, needed: 2 });
  expect(graded(roster, { acme: 1 })).toMatchObject({ grade: 'weak', weakness: 'former-members' });
  expect(graded(roster, { bolt: 1, eve: 1 })).toBeUndefined();
});

it('does not let a founder choose the time', () => {
  const roster = versions(['acme'], [...FOUNDERS, 'dora']);
  expect(graded(roster, { acme: 1, dora: 5_000 })).toMatchObject({ grade: 'earlier', time: 5_000 });
});

it('counts replaced keys only before their retirement, and once per member', () => {
  const roster = versions(FOUNDERS, ['acme:a2', 'bolt:b2', 'corp:c2']);
  expect(graded(roster, { acme: 1, bolt: 2 })?.grade).toBe('earlier');
  expect(graded(roster, { acme: 1, bolt: 2_001 })?.grade).toBe('weak');
  expect(graded(versions(['acme'], ['acme:a2', 'bolt']), { acme: 1, 'acme:a2': 1 })?.grade).toBe('weak');
});

it('keeps the grade if one signer replaces its key and another one leaves later', () => {
  const roster = versions(FOUNDERS, ['acme:a2', 'bolt', 'corp'], ['acme:a2', 'bolt', 'dora']);
  expect(graded(roster, { acme: 1, bolt: 2, corp: 3 })).toMatchObject({ grade: 'earlier', time: 3 });
});

it('does not credit an old key to a name that has left and returned', () => {
  const roster = versions(FOUNDERS, ['bolt', 'corp'], ['acme:a2', 'bolt', 'corp']);
  expect(graded(roster, { acme: 1, bolt: 1 })?.grade).toBe('weak');
});

it('ignores a stolen key without lowering the quorum of its versions', () => {
  const before = versionsOf([['acme', 'bolt']]);
  const theft = successorOf(before, ['acme', 'corp'], { stolen: [member('bolt').key] });
  expect(graded(rosterOfVersions(withVersion(before, theft, 3_000)), { acme: 1, bolt: 1 })).toBeUndefined();
});

it('keeps a stolen line without dates in the older lists of a file, but not in force', () => {
  const roster = rosterOfFile(fileOf(ACME, BOLT, CORP, `# stolen ${memberLine('dora')}`));
  expect(graded(roster, { acme: 1, bolt: 1 })).toMatchObject({ grade: 'full', needed: 2 });
  const older = rosterOfFile(fileOf(ACME, `# stolen ${BOLT}`, memberLine('corp', SINCE)));
  expect(graded(older, { acme: 1, bolt: 1 })).toBeUndefined();
});

it('infers no smaller list between keys whose dates are one second apart', () => {
  const next = memberLine('bolt', 'valid-after="20270101000001Z"', 'b2');
  const roster = rosterOfFile(fileOf(ACME, memberLine('bolt', UNTIL), next));
  expect(graded(roster, { acme: 1 })).toBeUndefined();
  expect(graded(roster, { acme: 1, bolt: 1 })?.grade).toBe('earlier');
});

it('grades signatures from both sides of a date as weak', () => {
  const roster = rosterOfFile(fileOf(ACME, BOLT, memberLine('corp', UNTIL), memberLine('dora', SINCE)));
  expect(graded(roster, { corp: DATE - 5, dora: DATE + 5 })).toMatchObject({ grade: 'weak', weakness: 'dates-only' });
});
