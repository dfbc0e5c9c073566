import { expect, it } from 'vitest';
import { genesisNode, mineOn, nodeOf } from '../../../../../test/support/chain-builders.js';
import { planOf, standingAt, type GivenFacts } from '../../../../../test/support/plans.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Peer } from '../../../../node/core/peers/peer.js';
import { GapRepair } from './gap-repair.js';

const final = genesisNode();
const stored = nodeOf(mineOn(final), final);

interface Scene extends GivenFacts {
  /** The peer whose copy of the block `next` was declined. */
  readonly declinedFrom?: string;
  /** For how long a block from the proposer counts as on its way. */
  readonly transitMs?: number;
  /** Whether the peers are still sending the blocks that were requested. */
  readonly isSlow?: boolean;
  readonly isVerifying?: boolean;
  readonly isAllowanceUsedUp?: boolean;
  /** The length of acme's chain, which ends in the block `far`. */
  readonly acmeLength?: number;
}

/** Each step is a voting step or a time to let pass. Returns the requests to the peers acme and corp, with their times. */
async function requestsIn(steps: readonly (Scene | number)[]): Promise<string[]> {
  const clock = new VirtualClock();
  const startMs = clock.monotonicMs();
  const requests: string[] = [];
  const note = (text: string): number => requests.push(`${clock.monotonicMs() - startMs} ${text}`);
  let scene: Scene = {};
  const peerOf = (key: string, length: () => number): Peer =>
    ({
      key,
      supports: () => true,
      get tip() {
        return { hash: 'far', length: length() };
      },
    }) as unknown as Peer;
  const peers = [peerOf('acme', () => scene.acmeLength ?? 1), peerOf('corp', () => 1)];
  const repair = new GapRepair({
    admission: {
      hasAllowance: () => !scene.isAllowanceUsedUp,
      takeDeclined: (hash) => (hash === 'next' ? scene.declinedFrom : undefined),
    },
    chain: { tip: final, node: (hash) => [final, stored].find((block) => block.hash === hash) },
    clock,
    peers: () => peers,
    plan: () => planOf(scene),
    isInTransit: (waitedMs) => waitedMs < (scene.transitMs ?? 0),
    isDelivering: () => scene.isSlow === true,
    isVerifying: () => scene.isVerifying === true,
    requestVotes: (asked) => note(`${asked.map(({ key }) => key).join('+')}: votes`),
    fetchBlocks: ({ key }, query) => {
      note(`${key}: ${'hashes' in query ? query.hashes.join() : `${query.limit} blocks from ${query.height}`}`);
      return scene.isSlow ? new Promise(() => {}) : Promise.resolve();
    },
  });
  for (const step of steps) {
    if (typeof step === 'number') await clock.advance(step);
    else {
      scene = step;
      repair.update();
    }
  }
  return requests;
}

const idle: Scene = {};
const openRound: Scene = { voteRounds: new Map([['acme', 6]]) };
const certified: Scene = { ...openRound, standing: { ...standingAt(final), certifiedRound: 6 } };
const proposed: Scene = { ...openRound, proposals: ['next'] };
const missing: Scene = { standing: { ...standingAt(final), missingBlock: 'next' } };

it.each<[string, (Scene | number)[], string[]]>([
  ['an idle node asks for nothing', [idle, 60_000], []],
  ['a round that ends within 150 ms needs no repair', [openRound, 149, idle, 60_000], []],
  [
    'in a round that stays open, the node asks one peer after another, ever more slowly',
    [openRound, 800],
    ['150 acme: votes', '375 corp: votes', '713 acme: votes'],
  ],
  ['a certificate restarts the wait', [openRound, 100, certified, 200], ['250 acme: votes']],
  ['a step without progress does not', [openRound, 100, openRound, 200], ['150 acme: votes']],
  ['while the rule is off, an open round is no gap', [{ ...proposed, isOn: false }, 60_000], []],
  ['a proposed block that does not arrive is requested', [proposed, 200], ['150 acme: votes', '150 acme: next']],
  ['so is a certified block, in both modes', [{ ...missing, isOn: false }, 200], ['150 acme: votes', '150 acme: next']],
  ['a stored block is not requested', [{ ...openRound, proposals: [stored.hash] }, 200], ['150 acme: votes']],
  ['nor is one that is being verified', [{ ...proposed, isVerifying: true }, 200], ['150 acme: votes']],
  [
    "a new proposer's block replaces the old one's, and gets its own time to arrive",
    [proposed, 100, { ...openRound, proposer: 'corp', proposals: ['other'] }, 200],
    ['250 acme: votes', '250 acme: other'],
  ],
  [
    'a block that was declined before its proposal arrived is requested from its sender at once',
    [{ ...proposed, declinedFrom: 'corp' }],
    ['0 corp: next'],
  ],
  [
    'the node waits while the block is on its way from the proposer',
    [{ ...proposed, transitMs: 300 }, 400],
    ['375 corp: votes', '375 corp: next'],
  ],
  [
    'a peer that responds slowly gets one timeout before the next is asked',
    [{ ...proposed, isSlow: true }, 1_300],
    ['150 acme: votes', '150 acme: next', '1220 corp: votes', '1220 corp: next'],
  ],
  [
    "a peer's unproposed blocks are requested once",
    [{ acmeLength: 50 }, 1, { acmeLength: 50 }],
    ['0 acme: 16 blocks from 1'],
  ],
  [
    'in an open round, they are requested only after its votes',
    [{ ...openRound, acmeLength: 50 }, 200],
    ['150 acme: votes', '150 acme: 16 blocks from 1'],
  ],
  [
    'a missing block that the peer may lack does not keep them from being requested',
    [{ ...missing, acmeLength: 50 }, 800],
    [
      '150 acme: votes',
      '150 acme: 16 blocks from 1',
      '375 corp: votes',
      '375 corp: next',
      '713 acme: votes',
      '713 acme: next',
    ],
  ],
  ['but not beyond its allowance', [{ acmeLength: 50, isAllowanceUsedUp: true }], []],
  ['and not while the rule is off, because a sync fetches them', [{ acmeLength: 50, isOn: false }], []],
])('%s', async (_, steps, expected) => {
  expect(await requestsIn(steps)).toEqual(expected);
});

it('once the wait has grown to 2 s, the node asks all peers for votes', async () => {
  expect((await requestsIn([openRound, 9_000])).slice(-3)).toEqual([
    '4836 acme: votes',
    '6836 acme+corp: votes',
    '8836 acme+corp: votes',
  ]);
});
