import { join } from 'node:path';
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { needOf } from '../../../../test/support/programs.js';
import { ProofChain, failedCheck } from '../../../../test/support/proof-rig.js';
import { armourOf, signedEntry, testKey, type TestKey } from '../../../../test/support/signing.js';
import { ssh } from '../../../../test/support/ssh.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { fingerprintOf, publicKeyLine } from '../../ssh-signature.js';
import { readSigners } from '../allowed-signers.js';
import type { JsonProof } from '../work/json-proof.js';
import { statementOf } from './statement.js';
import { verifyJsonProof, verifyMerkleBlock, type Proven } from '../work/verify-proof.js';
import { describeProof } from '../work/words.js';

const [alice, bob, carol, mallory] = ['alice', 'bob', 'carol', 'mallory'].map(testKey) as [
  ...[TestKey, TestKey, TestKey, TestKey],
];
const lineOf = (name: string, key: TestKey, options = ''): string =>
  `${name} ${options}${publicKeyLine(key.publicKey)} a comment\n`;
const LIST = `# members\n\n${lineOf('alice', alice)}${lineOf('bob', bob)}${lineOf('carol', carol)}`;
const chain = ProofChain.mine(8, (height) => (height === 3 ? ['Hello'] : []));
const { genesis } = chain.params;

function verify(proof: JsonProof, list = LIST, need?: number): Proven {
  return verifyJsonProof(JSON.stringify(proof), { signers: { lines: readSigners(list), need } });
}

describe('a proof with witness signatures', () => {
  it('is valid once more than half of the list have signed, and names the signers', () => {
    const proven = verify(chain.signedJson(3, [alice, bob]));
    expect(proven.signatures?.members).toEqual({ signed: ['alice', 'bob'], total: 3, needed: 2, notCounted: [] });
    const words = describeProof(proven);
    expect(words.proven).toContain(
      '2 of 3 witnesses (alice, bob) signed block 3 or a later one, and all blocks before it.',
    );
    expect(words.notProven.join()).not.toContain('which chain block 2');
    expect(failedCheck(() => verify(chain.signedJson(3, [alice])))).toBe('signers');
    expect(verify(chain.signedJson(3, [alice]), LIST, 1).signatures?.members).toMatchObject({ needed: 1 });
    expect(failedCheck(() => verify(chain.signedJson(3, [alice, bob]), LIST, 3))).toBe('signers');
  });

  it('names keys that are not in the list', () => {
    const key = fingerprintOf(mallory.publicKey);
    expect(() => verify(chain.signedJson(3, [alice, mallory]))).toThrow(
      `block 3 or a later one is signed by 1 of 3 witnesses (alice), and 2 are needed; the key ${key} has signed too, and is not in the list`,
    );
    const { notProven } = describeProof(verifyJsonProof(JSON.stringify(chain.signedJson(3, [mallory]))));
    expect(notProven).toContain(
      `who signed the block or a later one with the key ${key}: a list of witnesses would identify them`,
    );
  });

  it('counts signers, not keys', () => {
    const twice = `${lineOf('alice,alice@work', alice)}${lineOf('alice@work', carol)}${lineOf('bob', bob)}`;
    expect(() => verify(chain.signedJson(3, [alice, carol]), twice)).toThrow(
      '1 of 2 witnesses (alice), and 2 are needed',
    );
    const shared = `${lineOf('alice', alice)}${lineOf('bob', alice)}${lineOf('carol', carol)}`;
    expect(() => verify(chain.signedJson(3, [alice]), shared)).toThrow('1 of 2 witnesses (alice), and 2 are needed');
  });

  it('fails for a forged chain with more work, even if one key was stolen', () => {
    const forged = chain.fork(2, 30);
    const proof = forged.signedJson(3, [carol]);
    expect(verifyJsonProof(JSON.stringify(proof)).work).toBeGreaterThan(verify(chain.signedJson(3, [alice, bob])).work);
    expect(() => verify(proof)).toThrow('1 of 3 witnesses (carol), and 2 are needed');
    const borrowed = { ...proof, witnesses: [...proof.witnesses!, ...chain.signedJson(3, [alice, bob]).witnesses!] };
    expect(() => verify(borrowed)).toThrow(/has signed block 8 .*, the headers have/);
  });

  it.each([
    ['with different wording', `${statementOf({ height: 4, hash: chain.blocks[4]!.hash })} Really.`, genesis.hash],
    ['about an unknown block', statementOf({ height: 4, hash: 'ab'.repeat(32) }), genesis.hash],
    ['about a block after the headers', statementOf({ height: 99, hash: 'ab'.repeat(32) }), genesis.hash],
    ["about a block before the entry's block", statementOf({ height: 2, hash: chain.blocks[2]!.hash }), genesis.hash],
    ['for another network', statementOf({ height: 4, hash: chain.blocks[4]!.hash }), 'cd'.repeat(32)],
  ])('fails with a statement %s', (_, text, network) => {
    const witnesses = [signedEntry(text, network, bob).bytes.toString('hex')];
    expect(failedCheck(() => verify({ ...chain.signedJson(3, [alice]), witnesses }, LIST, 1))).toBe('signature');
  });

  it('needs a format that carries signatures, and a list for this network', () => {
    expect(() => verify(chain.json(3, 1))).toThrow('the proof contains no signatures: get one with `minichain proof');
    const signers = { lines: readSigners(LIST) };
    expect(failedCheck(() => verifyMerkleBlock(chain.merkleBlock(3, 1), chain.trusted(), { signers }))).toBe('signers');
    expect(() => verify(chain.signedJson(3, [alice]), lineOf('alice', alice, 'namespaces="git" '))).toThrow(
      'the list of signers has no key for this network',
    );
    const { witnesses: _, ...without } = chain.signedJson(3, [alice]);
    expect(failedCheck(() => verify(without))).toBe('format');
    expect(failedCheck(() => verify({ ...chain.json(3, 1), witnesses: [] }))).toBe('format');
  });
});

const keygen = needOf('ssh-keygen');

describe.skipIf(keygen.isMissing)(`the list of signers and ssh-keygen -Y verify${keygen.note}`, () => {
  const at = chain.tip.header.time;
  const stamp = (seconds: number): string => `${new Date(seconds * 1000).toISOString().replaceAll(/[-:T]|\..*/g, '')}Z`;
  const text = statementOf({ height: 8, hash: chain.tip.hash });

  it.each([
    ['', true],
    ['namespaces="minichain/*" ', true],
    ['NAMESPACES="git,minichain/????????*" ', true],
    ['namespaces="git,file" ', false],
    ['namespaces="*,!minichain/*" ', false],
    ['namespaces=minichain ', false],
    [`valid-after="${stamp(at)}" `, true],
    [`valid-after="${stamp(at + 1)}" `, false],
    [`valid-before="${stamp(at)}" `, true],
    [`valid-before="${stamp(at - 1)}" `, false],
    ['valid-after="20000101",valid-before="210001010000" ', true],
    ['valid-after="2000" ', false],
    ['valid-after="20000101", ', false],
    ['cert-authority ', false],
    ['something ', false],
  ])('agree on the options %s', (options, isGood) => {
    const directory = temporaryDirectory();
    const [list, signature] = ['list', 'sig'].map((name) => join(directory, name)) as [string, string];
    writeFileSync(list, lineOf('alice', alice, options));
    writeFileSync(signature, armourOf(text, genesis.hash, alice));
    const args = ['-Y', 'verify', '-f', list, '-I', 'alice', '-n', `minichain/${genesis.hash}`, '-s', signature];
    const { code } = ssh('ssh-keygen', [...args, '-O', `verify-time=${stamp(at)}`], text);
    const own = failedCheck(() => verify(chain.signedJson(3, [alice]), lineOf('alice', alice, options)));
    expect([code === 0, own]).toEqual([isGood, isGood ? 'holds' : 'signers']);
  });
});
