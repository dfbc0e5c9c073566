import { verify } from 'node:crypto';
import { expect, it } from 'vitest';
import { fakeHash } from '../../../../test/support/consensus.js';
import { keyFileOf, testKey } from '../../../../test/support/signing.js';
import { readOwnKey, type OwnKey } from '../../../consensus/private-key.js';
import { isGenuine, signVote, type SignedVote } from './vote.js';

const [GENESIS, BLOCK] = [fakeHash(1), fakeHash(2)];
const key = readOwnKey(keyFileOf(testKey('ann'))) as OwnKey;
const vote = signVote({ member: 'ann', kind: 'commit', round: 3, source: 3, hash: BLOCK }, key, GENESIS);

it('signs 87 bytes that other programs can reproduce', () => {
  const bytes = Buffer.concat([
    Buffer.from('minichain vote'),
    Buffer.from(GENESIS, 'hex').reverse(),
    Buffer.from([1, 3, 0, 0, 0, 3, 0, 0, 0]),
    Buffer.from(BLOCK, 'hex').reverse(),
  ]);
  expect(bytes).toHaveLength(87);
  const der = Buffer.concat([Buffer.from('302a300506032b6570032100', 'hex'), Buffer.from(vote.key, 'hex')]);
  const publicKey = { key: der, format: 'der', type: 'spki' } as const;
  expect(verify(null, bytes, publicKey, Buffer.from(vote.signature, 'hex'))).toBe(true);
});

it('is valid only in its own network', () => {
  expect([isGenuine(vote, GENESIS), isGenuine(vote, fakeHash(9))]).toEqual([true, false]);
});

it.each<Partial<SignedVote>>([
  { kind: 'prepare' },
  { round: 4 },
  { source: 2 },
  { hash: fakeHash(3) },
  { key: testKey('bob').publicKey.toString('hex') },
])('is invalid after changing %o', (change) => {
  expect(isGenuine({ ...vote, ...change }, GENESIS)).toBe(false);
});
