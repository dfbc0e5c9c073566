import { expect, it } from 'vitest';
import { VirtualClock } from '../../../../test/support/virtual-clock.js';
import type { SignedVote } from '../../../consensus/vote.js';
import type { Peer } from '../../core/peers/link/peer.js';
import { RELAY_DELAY_MS, VoteOutbox, type Signatures } from './vote-outbox.js';

const peer = {} as Peer;
const votesIn = (versionId: string, ...rounds: number[]): Signatures => ({
  versionId,
  votes: rounds.map((round) => ({ round }) as SignedVote),
  checkpoints: [],
});

function setUp() {
  const clock = new VirtualClock();
  const sent: Signatures[] = [];
  const outbox = new VoteOutbox({ clock, maxCount: () => 3, send: (_, signatures) => sent.push(signatures) });
  return { clock, outbox, sent };
}

it("sends relayed votes with the member's own next message", async () => {
  const { clock, outbox, sent } = setUp();
  outbox.sendLater(peer, votesIn('a', 1));
  outbox.sendNow(peer, votesIn('a', 2));
  await clock.advance(RELAY_DELAY_MS);
  expect(sent).toEqual([votesIn('a', 1, 2)]);
});

it('sends relayed votes on their own if no such message follows', async () => {
  const { clock, outbox, sent } = setUp();
  outbox.sendLater(peer, votesIn('a', 1));
  expect(sent).toEqual([]);
  await clock.advance(RELAY_DELAY_MS);
  expect(sent).toEqual([votesIn('a', 1)]);
});

it("does not mix versions or exceed the peer's limit in one message", async () => {
  const { clock, outbox, sent } = setUp();
  const all = [votesIn('a', 1), votesIn('b', 1, 2), votesIn('b', 3, 4)];
  for (const signatures of all) outbox.sendLater(peer, signatures);
  await clock.advance(RELAY_DELAY_MS);
  expect(sent).toEqual(all);
});
