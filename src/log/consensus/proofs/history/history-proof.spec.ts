import { describe, expect, it } from 'vitest';
import { TAMPERINGS, signedHistory, type SignedHistory } from '../../../../../test/support/history-proof.js';
import { GENESIS, versionsOf, member, successorOf, withVersion } from '../../../../../test/support/member-versions.js';
import { memberLine } from '../../../../../test/support/tlog.js';
import { fingerprintOfVersions, writeExport } from '../../membership/export.js';
import type { CosignatureOptions } from '../log/cosignatures.js';
import { textOf } from '../log/sentence.js';
import { signatureFileName } from './folder.js';
import { checkHistoryProof, type HistoryFiles, type HistoryProven } from './history-proof.js';
import { historySentencesOf, historyConclusionOf } from './conclusion.js';

const THREE = ['acme', 'bolt', 'corp'];
const TWO = ['acme', 'bolt'];
const EXPORT = writeExport(versionsOf([THREE]));
const PLAIN = THREE.map((name) => memberLine(name)).join('');
const PROOF = signedHistory(TWO);
const OTHER_NETWORK = 'ef'.repeat(32);

function check(
  proof: SignedHistory,
  options: Partial<CosignatureOptions> = {},
  replaced: Partial<HistoryFiles> = {},
): HistoryProven {
  const signatures = proof.signatures.map(({ member: name, signature }) => ({ name, bytes: Buffer.from(signature) }));
  const files = { statement: Buffer.from(proof.statement), history: Buffer.from(proof.history), signatures };
  return checkHistoryProof([{ ...files, ...replaced }], { members: EXPORT, ...options });
}

const words = (proof: SignedHistory): string =>
  historySentencesOf(check(proof), historyConclusionOf(check(proof), 5_000))
    .map(textOf)
    .join('\n');
const exportOf = (...lists: string[][]): { members: string } => ({ members: writeExport(versionsOf(lists)) });

describe.each([
  ['an export', EXPORT],
  ['a plain list', PLAIN],
])('with %s', (_, members) => {
  it('accepts a quorum and returns the entries', () => {
    expect(check(PROOF, { members })).toMatchObject({
      grade: 'full',
      count: 3,
      needed: 2,
      network: { genesis: GENESIS },
      entries: [{ height: 1 }, { height: 2 }, { height: 3 }],
    });
  });

  it('counts each member once, and ignores non-members', () => {
    expect(() => check(signedHistory(['acme', 'acme', 'mallory']), { members })).toThrow(
      'signed: 1, but the proof needs 2; a signature is by a key that is not in the list',
    );
  });

  it('follows `need`, and grades fewer than a quorum as weak', () => {
    expect(check(signedHistory(['acme']), { members, need: 1 }).weakness).toBe('below-quorum');
    expect(() => check(PROOF, { members, need: 3 })).toThrow('the proof needs 3');
  });
});

describe('a changed file', () => {
  it.each(Object.entries(TAMPERINGS))('fails with a line %s', (_, tamper) => {
    expect(() => check({ ...PROOF, history: tamper(PROOF.history) })).toThrow('is not the history that the statement');
  });

  it('fails with a statement that was adjusted to match', () => {
    const shorter = signedHistory([], { events: ['packed'] });
    expect(() => check({ ...shorter, signatures: PROOF.signatures })).toThrow('acme has not signed this statement');
  });

  it.each<[string, (text: string) => Buffer]>([
    ['CRLF', (text) => Buffer.from(`${text.trimEnd()}\n`.replaceAll('\n', '\r\n'))],
    ['a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
    ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['Latin-1', (text) => Buffer.from(text, 'latin1')],
    ['another last line end', (text) => Buffer.from(text.endsWith('\n') ? text.trimEnd() : `${text}\n`)],
  ])('is recognised as merely saved with %s', (_, convert) => {
    const proof = signedHistory(TWO, { query: { key: 'Zürich' } });
    expect(() => check(proof, {}, { history: convert(proof.history) })).toThrow(
      /^history.jsonl .* line ends or encoding/,
    );
    expect(() => check(proof, {}, { statement: convert(proof.statement) })).toThrow(
      /^statement.json .* line ends or encoding/,
    );
    expect(() => check(proof, {}, { history: convert(proof.history.replace('packed', 'broken')) })).toThrow(
      'a line was changed',
    );
  });

  it('fails with a corrupt signature or a wrong count', () => {
    expect(() => check(PROOF, {}, { signatures: [{ name: 'a.sig', bytes: Buffer.from('x') }] })).toThrow(
      'a.sig is not',
    );
    expect(() => check(signedHistory(TWO, { count: 2 }))).toThrow('counts 2 entries');
  });
});

describe('the member list', () => {
  it('sets the quorum by the version that the statement names', () => {
    const grown = exportOf(THREE, [...THREE, 'dora', 'emil']);
    expect(check(PROOF, grown).grade).toBe('earlier');
    expect(() => check(signedHistory(TWO, { listVersion: 2 }), grown)).toThrow('too few');
    expect(() => check(signedHistory(['acme', 'dora']), grown)).toThrow('not in version 1');
  });

  it('may be older than the proof', () => {
    expect(() => check(signedHistory(TWO, { listVersion: 2 }))).toThrow('the member list is older than the proof');
  });

  it('makes a proof weak if former members signed it, but not if keys were only replaced', () => {
    expect(check(PROOF, exportOf(THREE, ['corp', 'dora', 'emil'])).weakness).toBe('former-members');
    const rotated = exportOf(THREE, ['acme:new', 'bolt', 'corp']);
    expect(check(PROOF, rotated)).toMatchObject({
      grade: 'earlier',
      signed: [{ isRetired: true }, { isRetired: false }],
    });
    expect(check(signedHistory(TWO, { time: 3_000 }), rotated).grade).toBe('weak');
  });

  it('voids the signatures of stolen keys', () => {
    const first = versionsOf([THREE]);
    const members = writeExport(
      withVersion(first, successorOf(first, ['acme:new', 'bolt', 'corp'], { stolen: [member('acme').key] }), 2_000),
    );
    expect(() => check(PROOF, { members })).toThrow('declared stolen');
    expect(check(signedHistory(THREE), { members }).signed).toHaveLength(2);
  });

  it('is bound to its network and fingerprint', () => {
    const foreign = signedHistory(TWO, { genesis: OTHER_NETWORK });
    expect(() => check(foreign)).toThrow('but the list was exported from');
    expect(() => check(foreign, { members: PLAIN, network: GENESIS })).toThrow(`from the network ${OTHER_NETWORK}`);
    expect(() => check(foreign, { members: PLAIN, fingerprint: check(PROOF, { members: PLAIN }).fingerprint })).toThrow(
      'has the fingerprint',
    );
    expect(() => check({ ...PROOF, signatures: [...PROOF.signatures, ...foreign.signatures] })).toThrow(
      'different networks',
    );
    expect(check(PROOF, { fingerprint: fingerprintOfVersions(versionsOf([THREE])) }).isPinned).toBe(true);
  });
});

describe('the conclusion', () => {
  it('states the query, the count, the cut-off, the signers and the limits', () => {
    expect(words(PROOF)).toMatch(
      /exactly 3 entries under the key "shipment\/4711"[^]*position 2 in block 9[^]*Acme and Bolt signed[^]*never posted[^]*who may write[^]*after the cut-off\.$/,
    );
    expect(words(signedHistory(TWO, { events: [] }))).toContain('proves that absence');
  });

  it('adjusts the limits to authors and times', () => {
    const author = `SHA256:${'A'.repeat(43)}`;
    const text = words(signedHistory(TWO, { query: { authors: [author], since: 0 } }));
    expect(text).toContain(`signed by ${author} from 1 January 1970`);
    expect(text).toContain("the miner's claim");
    expect(text).not.toContain('who may write');
  });

  it('shows all of a hostile key as text', () => {
    const key = `${'a'.repeat(120)}\u202e\u001b\n"${'b'.repeat(120)}`;
    expect(words(signedHistory(TWO, { query: { key } }))).toContain(
      `key "${'a'.repeat(120)}\\u{202e}\\u{1b}\\u{a}\\"${'b'.repeat(120)}"`,
    );
  });
});

it('names signature files safely', () => {
  const names = ['../x', 'CON', 'Acme', '', '-rf'].map((name) => signatureFileName(name, ['acme.sig']));
  expect(names).toEqual(['_._x.sig', '_CON.sig', 'Acme-2.sig', '_.sig', '_rf.sig']);
});

it('joins the bounds of a period with "and"', () => {
  const key = 'shipment/4711';
  expect(words(signedHistory(['acme', 'bolt'], { query: { key, since: 1, until: 901 } }))).toContain('UTC and before');
  expect(words(signedHistory(['acme', 'bolt'], { query: { key, until: 901 } }))).not.toContain('and before');
});
