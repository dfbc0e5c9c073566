import { beforeEach, expect, it } from 'vitest';
import { ownKey } from '../../../../test/support/tlog.js';
import { VirtualClock } from '../../../../test/support/virtual-clock.js';
import { claimBytes, type MiningClaim } from '../../../consensus/vote.js';
import { EventHub } from '../../base/common/event-hub.js';
import type { MembersEventMap } from '../members.events.js';
import { MiningLead, type ClaimOutcome } from './mining-lead.js';

const NETWORK = 'ab'.repeat(32);
const HOUR_MS = 3_600_000;
let clock: VirtualClock;
let names: string[];
/** The instance under test, which runs on bob's node. */
let lead: MiningLead;

const keyOf = (name: string): string => Buffer.from(ownKey(name).publicKey).toString('hex');
const offer = (claim: MiningClaim): ClaimOutcome => lead.accept(claim, () => {});

function claimOf(name: string, aheadMs = 0, network = NETWORK): MiningClaim {
  const term = clock.nowMs() + aheadMs;
  return { key: keyOf(name), term, signature: ownKey(name).sign(claimBytes(network, term)) };
}

beforeEach(() => {
  clock = new VirtualClock();
  names = ['carol', 'alice', 'bob'];
  const own = ownKey('bob');
  const gate = {
    key: keyOf('bob'),
    member: 'bob',
    signMiningClaim: (term: number) => ({ publicKey: own.publicKey, signature: own.sign(claimBytes(NETWORK, term)) }),
  };
  const voterOf = (key: string): string | undefined => names.find((name) => keyOf(name) === key);
  const events = new EventHub<MembersEventMap>((error) => expect.unreachable(String(error)));
  lead = new MiningLead({ clock, events, network: NETWORK, parts: () => ({ gate, voters: { names, voterOf } }) });
});

it('follows the latest claim, and ranks the successors by name', () => {
  expect(offer(claimOf('alice'))).toBe('relay');
  expect([lead.member, lead.rank]).toEqual(['alice', 0]);
  expect(offer(claimOf('carol', -1))).toBe('ignore');
  expect(offer(claimOf('carol', 1))).toBe('relay');
  expect([lead.member, lead.rank]).toEqual(['carol', 1]);
});

it('prefers the lower key if terms are equal', () => {
  const [lower, higher] = [claimOf('alice'), claimOf('carol')].sort((a, b) => (a.key < b.key ? -1 : 1));
  expect([higher!, lower!, higher!].map(offer)).toEqual(['relay', 'relay', 'ignore']);
});

it('rejects claims from unknown keys or other networks, and terms that are altered or far in the future', () => {
  expect(offer(claimOf('mallory'))).toBe('ignore');
  expect(offer(claimOf('alice', 0, 'cd'.repeat(32)))).toBe('forged');
  expect(offer({ ...claimOf('alice'), term: clock.nowMs() + 1 })).toBe('forged');
  expect(offer(claimOf('alice', 3 * HOUR_MS))).toBe('ignore');
  expect(lead.member).toBeUndefined();
});

it('supersedes the claim of a member whose clock is ahead, and renews its own claim only when due', async () => {
  const ahead = claimOf('alice', HOUR_MS);
  offer(ahead);
  lead.claimRole();
  lead.claimRole();
  expect([lead.isOwn, lead.claim?.term]).toEqual([true, ahead.term + 1]);
  await clock.advance(10_000);
  lead.claimRole();
  expect(lead.claim?.term).toBe(ahead.term + 2);
});

it('does not relay a flood of renewals', async () => {
  offer(claimOf('alice'));
  expect(offer(claimOf('alice', 1))).toBe('ignore');
  await clock.advance(1_000);
  expect(offer(claimOf('alice'))).toBe('relay');
});

it('ignores the replayed claim of a failed member, and its new claims for a minute after a second failure', async () => {
  const first = claimOf('alice');
  offer(first);
  lead.noteFailure();
  await clock.advance(2_000);
  expect([offer(first), lead.member]).toEqual(['ignore', undefined]);
  expect(offer(claimOf('alice'))).toBe('relay');
  lead.noteFailure();
  await clock.advance(59_000);
  expect(offer(claimOf('alice'))).toBe('ignore');
  await clock.advance(1_000);
  expect(offer(claimOf('alice'))).toBe('relay');
});

it('drops the claim of a member that has left the list', () => {
  offer(claimOf('alice'));
  names = ['bob', 'carol'];
  expect([lead.member, lead.claim]).toEqual([undefined, undefined]);
});
