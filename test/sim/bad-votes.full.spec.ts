import { afterEach, beforeEach, expect, it } from 'vitest';
import { hashToBytes } from '../../src/consensus/codec.js';
import { signVote, type SignedVote } from '../../src/log/consensus/membership/vote.js';
import { MembersService } from '../../src/log/node/members/members.service.js';
import type { BodyOf } from '../../src/node/core/peers/protocol/messages.js';
import { encodeVote } from '../../src/log/node/members/gossip/vote-codec.js';
import { membershipOf, signedLogOf } from '../support/members.js';
import { ScriptedPeer, serving } from '../support/scripted-peer.js';
import { SimNetwork } from '../support/sim-network.js';
import { addressOf } from '../support/sim-node.js';
import { checkpointText, cosign, readCheckpoint } from '../../src/log/consensus/proofs/log/checkpoint.js';
import { ownKey } from '../support/tlog.js';

const EMPTY = {
  votes: [],
  checkpoints: [],
  asks: 0n,
  answer: undefined,
  history: [],
  endorsements: [],
};
const MEMBERS = ['alice', 'bob', 'carol'];
let net: SimNetwork;
let mallory: ScriptedPeer;

const members = (name: string): MembersService => net.node(name).app.get(MembersService);

beforeEach(async () => {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  await net.addMembers(MEMBERS, { bootstrap: MEMBERS, isDurable: false });
  await net.inVersion(1);
  await net.post('bob', 'Hello');
  await net.final();
  // The third vote may still be in flight.
  await net.pass(1_000);
  const { chain } = net.node('alice');
  mallory = new ScriptedPeer(net.net, 'mallory', serving(chain));
  mallory.dial(addressOf('alice'));
  mallory.sayHello(chain.genesis, chain.tip, { features: ['finality', 'member-versions'] });
  await net.until('mallory is connected', () => mallory.count('votes') > 0);
});
afterEach(() => net.close());

const versionId = (): string => membershipOf(net.node('alice')).voters.version.id;
const send = (value: Partial<BodyOf<'votes'>>): void =>
  mallory.session.notify({ $case: 'votes', value: { ...EMPTY, version: hashToBytes(versionId()), ...value } });
const sendVotes = (...votes: readonly SignedVote[]): void => send({ votes: votes.map(encodeVote) });
/** Returns a vote for the tip, signed with the named key. */
const signed = (name: string, round: number, key = ownKey(name)): SignedVote => {
  const { tip } = net.node('alice').chain;
  return signVote({ member: name, kind: 'prepare', round, source: 0, hash: tip.hash }, key, versionId());
};
const lastRoundOf = (name: string): number =>
  Math.max(
    ...membershipOf(net.node('alice')).voting.view.flatMap(({ member, round }) => (member === name ? round : [])),
  );

it.each<[string, Partial<SignedVote>]>([
  ['another round', { round: 9 }],
  ['another block', { hash: 'ab'.repeat(32) }],
  ['another kind', { kind: 'prepare' }],
])('rejects a known signature on a vote for %s as a forgery', async (_, change) => {
  // Any two members may have made the block final, because a member that recovers late skips that round.
  const known = membershipOf(net.node('alice')).voting.view.find(
    ({ member, kind }) => member !== 'alice' && kind === 'commit',
  )!;
  const before = membershipOf(net.node('alice')).voting.view;
  sendVotes({ ...known, ...change });
  await net.until('mallory is banned', () => mallory.closedBecause !== undefined);
  expect(net.node('alice').peers.controls.bans()).toMatchObject([{ code: 'wrong-proof' }]);
  expect(
    members('alice')
      .members()
      .map(({ evidence }) => evidence),
  ).toEqual([null, null, null]);
  expect(membershipOf(net.node('alice')).voting.view).toEqual(before);
});

it('rejects a response to its own request that no member has signed', async () => {
  const key = Buffer.from(ownKey('bob').publicKey);
  const { asks: asked } = mallory.last('votes')!;
  expect(asked).not.toBe(0n);
  send({ answer: { asked, key, list: Buffer.alloc(33), signature: Buffer.alloc(64, 1), fileFingerprint: '' } });
  await net.until('mallory is banned', () => mallory.closedBecause !== undefined);
  expect(net.node('alice').peers.controls.bans()).toMatchObject([{ code: 'wrong-proof' }]);
});

it('ignores votes from unknown keys without penalising the sender', async () => {
  const before = membershipOf(net.node('alice')).voting.view;
  sendVotes(...['mallory', 'trudy', 'eve'].map((name) => signed(name, 7)));
  await net.pass(10_000);
  expect(membershipOf(net.node('alice')).voting.view).toEqual(before);
  expect(mallory.closedBecause).toBeUndefined();
});

it('keeps finalising blocks despite a flood of votes and a vote for round four billion', async () => {
  const key = ownKey('carol');
  const flood = Array.from({ length: 6_000 }, (_, index) => signed('carol', index + 10, key));
  for (const vote of flood) sendVotes(vote);
  await net.pass(1_000);
  expect(lastRoundOf('carol')).toBeLessThan(5_000);
  sendVotes(signed('carol', 0xffff_ffff));
  await net.post('alice', 'more');
  await net.final(['alice', 'bob']);
  await net.until('all votes are processed', () => lastRoundOf('carol') === 0xffff_ffff);
  await net.post('bob', 'still more');
  await net.final(['alice', 'bob']);
});

it('ignores checkpoints from unknown keys or another log, and disconnects on a malformed one', async () => {
  await net.pass(1_000);
  const log = signedLogOf(net.node('alice'));
  const before = log.signedNote()!;
  const { network, size } = readCheckpoint(before);
  for (const other of [size - 1, size, 2 ** 48]) {
    const text = checkpointText(network, other, Buffer.alloc(32));
    send({ checkpoints: ['bob', 'carol', 'eve'].map((name) => `${text}\n${cosign(text, name, ownKey(name), 1)}`) });
  }
  await net.pass(1_000);
  expect([log.signedNote(), log.signedNote(1), mallory.closedBecause]).toEqual([before, before, undefined]);
  send({ checkpoints: [before.slice(1)] });
  await net.until('mallory is disconnected', () => mallory.closedBecause !== undefined);
});
