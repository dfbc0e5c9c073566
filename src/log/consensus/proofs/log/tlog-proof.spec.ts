import { expect, it } from 'vitest';
import { memberLine, proofSignedAt } from '../../../../../test/support/tlog.js';
import { versionsOf, member } from '../../../../../test/support/member-versions.js';
import { fingerprintOfVersions, writeExport } from '../../membership/export.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';
import { textOf } from './sentence.js';
import { checkTlogProof } from './tlog-proof.js';
import { conclusionOf } from './conclusion.js';

const AT = Date.UTC(2026, 11, 21, 0, 35, 21) / 1000;
const [ACME, BOLT, CORP] = [memberLine('acme'), memberLine('bolt'), memberLine('corp')];
const LIST = ACME + BOLT + CORP;
const PROOF = proofSignedAt({ corp: AT + 1, acme: AT - 1, bolt: AT });
const OF_ONE = proofSignedAt({ acme: AT });
const OF_TWO = proofSignedAt({ acme: AT, bolt: AT });
const FINGERPRINT = checkTlogProof(PROOF, { members: LIST }).fingerprint;
const [SINCE, UNTIL] = ['valid-after="20270101Z"', 'valid-before="20270101Z"'];

function outcome(proof: string | Buffer, list = LIST, network?: string): string {
  try {
    return conclusionOf(checkTlogProof(proof, { members: list, network }), undefined, AT)
      .map(textOf)
      .join(' ');
  } catch (error) {
    if (error instanceof ProofError) return `refused, ${error.check}: ${error.message}`;
    throw error;
  }
}

function* changed(text: string): Generator<Buffer> {
  for (let at = 0; at < Buffer.byteLength(text); at++) {
    for (const bit of [1, 0x20, 0x80]) {
      const bytes = Buffer.from(text);
      bytes[at]! ^= bit;
      yield bytes;
    }
  }
}

it('reports the time by which the entry existed, and how many members would have to lie', () => {
  expect(outcome(PROOF)).toBe(
    `This is valid only if the members confirm the fingerprint ${FINGERPRINT}. ` +
      'The text "paid" existed by 21 December 2026, 00:35:21 UTC. Acme, Bolt and Corp signed this. ' +
      'It is wrong only if two of them lied or had wrong clocks. It does not show who wrote it.',
  );
  expect(outcome(OF_ONE, ACME)).toContain('Only Acme vouches for this, by its own clock.');
});

it('does not let a single member backdate an entry', () => {
  expect(outcome(proofSignedAt({ acme: AT - 604_800, bolt: AT }))).toContain('21 December 2026, 00:35:21');
});

it('rejects any changed byte outside blank lines in a proof or list, if every signature is needed', () => {
  const isAccepted = (text: string): boolean => !text.startsWith('refused');
  const lines = (text: string): string => text.replaceAll(/\s*\n\s*/g, '\n').trim();
  const proofs = [...changed(OF_TWO)].filter((proof) => lines(String(proof)) !== lines(OF_TWO));
  expect(proofs.filter((proof) => isAccepted(outcome(proof))).map(String)).toEqual([]);
  const lists = [...changed(ACME + BOLT)].map((start) => String(start) + CORP);
  expect(lists.filter((list) => isAccepted(outcome(OF_TWO, list)))).toEqual([]);
});

it.each([
  ['with Windows line endings', PROOF.replaceAll('\n', '\r\n'), LIST],
  ['as UTF-16', Buffer.from(`\ufeff${PROOF}`, 'utf16le'), LIST],
  ['with blank lines and blanks', `\n ${PROOF.replaceAll('\n', ' \t\r\n\r\n')} \n`, LIST],
  ['without its blank lines', PROOF.replaceAll('\n\n', '\n'), LIST],
  ...[5, 68, 76, 2_432, 50_000].map((length): [string, string, string] => [
    `with an unknown signature of ${length} bytes`,
    `${PROOF}— witness.example/w1 ${Buffer.alloc(length, 0xee).toString('base64')}\n`,
    LIST,
  ]),
  ['without its last line break', PROOF.trimEnd(), LIST],
  ['after a fourth member has joined', OF_TWO, LIST + memberLine('dora', SINCE)],
  ['if a new member signed before its date', OF_TWO, ACME + memberLine('bolt', SINCE) + CORP],
  ['with an unknown key under the name of a member', PROOF, ACME + BOLT + memberLine('corp', '', 'new')],
  ['after a key was replaced', OF_TWO, ACME + memberLine('bolt', UNTIL) + CORP + memberLine('bolt', SINCE, 'new')],
  ['after one of three keys was stolen', PROOF, ACME + BOLT + memberLine('corp', SINCE, 'new')],
])('accepts a proof %s', (_, proof, list) => {
  expect(outcome(proof, list)).toContain('existed by 21 December 2026, 00:35:21');
});

it.each([
  ['too few signatures', OF_ONE, LIST, /signers: too few members have signed: 1, but the proof needs 2$/],
  ['one signature twice', OF_ONE + OF_ONE.slice(OF_ONE.indexOf('—')), LIST, /signers: too few/],
  ['two of four members', OF_TWO, LIST + memberLine('dora'), /the proof needs 3/],
  ['an unknown signer', proofSignedAt({ acme: AT, eve: AT }), LIST, /a signature is by a key that is not in the list/],
  [
    'a stolen key that it needs',
    OF_TWO,
    `${ACME}# stolen ${BOLT}${CORP}`,
    /a signature is by a key that was declared stolen/,
  ],
  ['a renamed key', OF_TWO, ACME + memberLine('dora', '', 'bolt'), /signers: .* under another name/],
  ['another list', PROOF, memberLine('dora'), /network: .* it is the list of another network/],
  ['a key for another network', OF_ONE, memberLine('acme', 'namespaces="minichain/cd*"'), /^refused, network: /],
  ['half of the file', PROOF.slice(0, 300), LIST, /^refused, format: /],
])('rejects a proof with %s', (_, proof, list, reason) => {
  expect(outcome(proof, list)).toMatch(reason);
});

it('rejects a proof from a different network than the requested one', () => {
  expect(outcome(PROOF, LIST, 'our-log')).toContain('existed by');
  expect(outcome(PROOF, LIST, 'theirs')).toMatch(/network: the proof is from network our-log .*, not from theirs/);
});

it('takes the quorum from an export, and names retired keys', () => {
  const versions = versionsOf(
    [
      ['acme', 'bolt', 'corp'],
      ['acme', 'bolt:new', 'corp', 'dora'],
    ],
    AT + 100,
  );
  const members = writeExport(versions);
  expect(checkTlogProof(OF_TWO, { members })).toMatchObject({
    grade: 'earlier',
    needed: 2,
    fingerprint: fingerprintOfVersions(versions),
  });
  expect(outcome(OF_TWO, members)).toContain('Acme and Bolt (retired key) signed this.');
  expect(outcome(OF_TWO, members.replace(/^dora .*\n/m, ''))).toMatch(/^refused, signers: .*member export/);
});

it('gives the reason and the dates of a weak proof before its time', () => {
  const list = ACME + memberLine('bolt', SINCE) + memberLine('corp', SINCE);
  expect(outcome(OF_ONE, list)).toMatch(
    / Weak proof: fewer than two current members vouch for it\. The list has a key of Bolt from 1 January 2027.* The text/,
  );
});

it('lists a stolen key as not counted while a quorum remains', () => {
  expect(checkTlogProof(PROOF, { members: `${ACME}${BOLT}# stolen ${CORP}` })).toMatchObject({
    grade: 'full',
    notCounted: ['a signature is by a key that was declared stolen'],
  });
});

it('accepts a required number of members that differs from the quorum', () => {
  expect(checkTlogProof(OF_ONE, { members: LIST, need: 1 })).toMatchObject({ needed: 1, weakness: 'below-quorum' });
  expect(checkTlogProof(PROOF, { members: LIST, need: 3 })).toMatchObject({ grade: 'full', timeSeconds: AT + 1 });
  expect(() => checkTlogProof(OF_TWO, { members: LIST, need: 3 })).toThrow('signed: 2, but the proof needs 3');
});

it('reports a name that contains a space exactly as it is listed', () => {
  const members = writeExport(versionsOf([['Acme Corp']]));
  const { signed } = checkTlogProof(proofSignedAt({ 'Acme Corp': AT }), { members });
  expect(signed).toMatchObject([{ name: member('Acme Corp').name, isRetired: false }]);
});

it('never names the author of a signature that does not count', () => {
  expect(outcome(proofSignedAt({ acme: AT, bolt: AT, 'The-Notary': AT }))).not.toContain('Notary');
});

it('pins the list by its fingerprint, whatever its line ends and order', () => {
  const fingerprint = FINGERPRINT.toUpperCase().replaceAll(' ', '');
  const members = (CORP + ACME + BOLT).replaceAll('\n', '\r\n');
  const proven = checkTlogProof(PROOF, { members, fingerprint });
  expect(textOf(conclusionOf(proven, 'a.pdf', AT)[0]!)).toMatch(/^a\.pdf existed by/);
  for (const other of [ACME + BOLT, ACME + BOLT + memberLine('corp', UNTIL)]) {
    expect(() => checkTlogProof(PROOF, { members: other, fingerprint })).toThrow('the list has the fingerprint');
  }
  expect(() => checkTlogProof(PROOF, { members, fingerprint: '' })).toThrow('40 hex digits');
});

it('flags times in the future and look-alike names', () => {
  expect(outcome(proofSignedAt({ acme: AT, bolt: AT + 86_400 }))).toContain('of Bolt is dated in the future, 22 Dec');
  expect(outcome(OF_TWO, ACME + BOLT + memberLine('b0lt'))).toContain('"bolt" and "b0lt" look alike');
  expect(outcome(OF_TWO, ACME + BOLT + memberLine('c\u043erp'))).toContain('has hidden or look-alike characters');
});

it('quotes and escapes a name that poses as a conclusion', () => {
  const name = 'a" existed by 2019.\n\u202e';
  expect(textOf(conclusionOf(checkTlogProof(PROOF, { members: LIST }), name, AT).flat())).toContain(
    String.raw`"a\" existed by 2019.\u{a}\u{202e}" existed by 21 December 2026`,
  );
});
