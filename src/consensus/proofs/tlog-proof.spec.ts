import { expect, it } from 'vitest';
import { memberLine, proofSignedAt } from '../../../test/support/tlog.js';
import { historyOf, member } from '../../../test/support/member-history.js';
import { fingerprintOfHistory, writeExport } from '../membership/export.js';
import { ProofError } from './proof-error.js';
import { checkTlogProof } from './tlog-proof.js';
import { describeTlogProof } from './words.js';

const AT = Date.UTC(2026, 11, 21, 0, 35, 21) / 1000;
const [ACME, BOLT, CORP] = [memberLine('acme'), memberLine('bolt'), memberLine('corp')];
const LIST = ACME + BOLT + CORP;
const PROOF = proofSignedAt({ corp: AT + 1, acme: AT - 1, bolt: AT });
const OF_ONE = proofSignedAt({ acme: AT });
const OF_TWO = proofSignedAt({ acme: AT, bolt: AT });
const [SINCE, UNTIL] = ['valid-after="20270101Z"', 'valid-before="20270101Z"'];

function outcome(proof: string | Buffer, list = LIST, network?: string): string {
  try {
    return describeTlogProof(checkTlogProof(proof, { members: list, network })).join(' ');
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

it('says by when the entry existed, and how many would have to lie', () => {
  expect(outcome(PROOF)).toBe(
    'The text "paid" existed by 21 December 2026, 00:35:21 UTC. Acme, Bolt and Corp signed this. ' +
      'It is wrong only if two of them lied or had wrong clocks. It does not show who wrote it.',
  );
  expect(outcome(OF_ONE, ACME)).toContain('Only Acme vouches, for its own log, by its own clock.');
});

it('lets no single member make an entry older', () => {
  expect(outcome(proofSignedAt({ acme: AT - 604_800, bolt: AT }))).toContain('21 December 2026, 00:35:21');
});

it('refuses a proof or a list with any byte changed, if every signature is needed', () => {
  const holds = (text: string): boolean => !text.startsWith('refused');
  expect([...changed(OF_TWO)].filter((proof) => holds(outcome(proof))).map(String)).toEqual([]);
  const lists = [...changed(ACME + BOLT)].map((start) => String(start) + CORP);
  expect(lists.filter((list) => holds(outcome(OF_TWO, list)))).toEqual([]);
});

it.each([
  ['with line breaks of Windows', PROOF.replaceAll('\n', '\r\n'), LIST],
  ['as UTF-16', Buffer.from(`\ufeff${PROOF}`, 'utf16le'), LIST],
  ['without its last line break', PROOF.trimEnd(), LIST],
  ['after a fourth member has joined', OF_TWO, LIST + memberLine('dora', SINCE)],
  ['if a new member signed before its date', OF_TWO, ACME + memberLine('bolt', SINCE) + CORP],
  ['with an unknown key under the name of a member', PROOF, ACME + BOLT + memberLine('corp', '', 'new')],
  ['after a key was replaced', OF_TWO, ACME + memberLine('bolt', UNTIL) + CORP + memberLine('bolt', SINCE, 'new')],
  ['after one of three keys was stolen', PROOF, ACME + BOLT + memberLine('corp', SINCE, 'new')],
])('a proof holds %s', (_, proof, list) => {
  expect(outcome(proof, list)).toContain('existed by 21 December 2026, 00:35:21');
});

it.each([
  ['too few signatures', OF_ONE, LIST, /signers: too few members have signed: 1, and it takes 2$/],
  ['one signature twice', OF_ONE + OF_ONE.slice(OF_ONE.indexOf('—')), LIST, /signers: too few/],
  ['two of four members', OF_TWO, LIST + memberLine('dora'), /it takes 3/],
  ['a stranger', proofSignedAt({ acme: AT, eve: AT }), LIST, /eve signed with a key that is not in the list/],
  [
    'a stolen key that it needs',
    OF_TWO,
    `${ACME}# stolen ${BOLT}${CORP}`,
    /bolt signed with a key that was declared stolen/,
  ],
  ['a renamed key', PROOF, ACME + BOLT + memberLine('dora', '', 'corp'), /signature: .* different names/],
  ['another list', PROOF, memberLine('dora'), /network: .* it is the list of another network/],
  ['a key for another network', OF_ONE, memberLine('acme', 'namespaces="minichain/cd*"'), /^refused, network: /],
  ['half of the file', PROOF.slice(0, 300), LIST, /^refused, format: /],
])('a proof is refused with %s', (_, proof, list, reason) => {
  expect(outcome(proof, list)).toMatch(reason);
});

it('refuses a proof of another network than the one that is asked for', () => {
  expect(outcome(PROOF, LIST, 'our-log')).toContain('existed by');
  expect(outcome(PROOF, LIST, 'theirs')).toMatch(/network: the proof is of network our-log .*, not of theirs/);
});

it('takes the quorum from an export, and names retired keys', () => {
  const history = historyOf(
    [
      ['acme', 'bolt', 'corp'],
      ['acme', 'bolt:new', 'corp', 'dora'],
    ],
    AT + 100,
  );
  const members = writeExport(history);
  expect(checkTlogProof(OF_TWO, { members })).toMatchObject({
    grade: 'earlier',
    needed: 2,
    fingerprint: fingerprintOfHistory(history),
  });
  expect(outcome(OF_TWO, members)).toContain('Acme and Bolt (retired key) signed this.');
  expect(outcome(OF_TWO, members.replace(/^dora .*\n/m, ''))).toMatch(/^refused, signers: .*member export/);
});

it('starts the verdict of a weak proof with the reason', () => {
  const list = ACME + memberLine('bolt', SINCE) + memberLine('corp', SINCE);
  expect(outcome(OF_ONE, list)).toMatch(/^Weak proof: fewer than two of today's members vouch for it\. The text/);
});

it('lists a stolen key as not counted while a quorum remains', () => {
  expect(checkTlogProof(PROOF, { members: `${ACME}${BOLT}# stolen ${CORP}` })).toMatchObject({
    grade: 'full',
    notCounted: ['corp signed with a key that was declared stolen'],
  });
});

it('accepts another number of members than the quorum', () => {
  expect(checkTlogProof(OF_ONE, { members: LIST, need: 1 })).toMatchObject({ needed: 1, weakness: 'below-quorum' });
  expect(checkTlogProof(PROOF, { members: LIST, need: 3 })).toMatchObject({ grade: 'full', timeSeconds: AT + 1 });
  expect(() => checkTlogProof(OF_TWO, { members: LIST, need: 3 })).toThrow('signed: 2, and it takes 3');
});

it('reports a name with a blank as the list has it', () => {
  const members = writeExport(historyOf([['Acme Corp']]));
  const { signed } = checkTlogProof(proofSignedAt({ 'Acme Corp': AT }), { members });
  expect(signed).toMatchObject([{ name: member('Acme Corp').name, isRetired: false }]);
});
