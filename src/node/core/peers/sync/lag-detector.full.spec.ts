import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  acceptBatch,
  mineChain,
  mineOn,
  nodeOf,
  openChain,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import { GOOD_LINK, MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { linkTo, serving, type PeerLink } from '../../../../../test/support/scripted-peer.js';
import { SeededRandom } from '../../../../playground/simulation/seeded-random.js';
import { wireSync } from '../../../../../test/support/sync-wiring.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { serveBlocks } from '../block-transfer/serve-blocks.js';
import { decodeHashes } from '../protocol/wire.js';
import type { HandlerTable } from '../sessions/session.js';
import { MiningPause } from './mining-pause.js';
import { STARTUP_GRACE_MS } from './startup-grace.js';
import { ALLOWANCE_MS, RESTORE_MS } from './lag-detector.js';
import { SyncScheduler } from './sync-scheduler.js';

const CURRENT = { isBehind: false, mayBeBehind: false };
const BEHIND = { isBehind: true, mayBeBehind: true };

let clock: VirtualClock;
let net: MemoryNetwork;
let ours: TestChain;
let theirs: TestChain;
let links: PeerLink[];
let sync: SyncScheduler;
let pause: MiningPause;
let blamed: string[];

beforeEach(() => {
  clock = new VirtualClock();
  net = new MemoryNetwork(clock, new SeededRandom(1));
  [ours, theirs, links, blamed] = [openChain({ clock }), openChain({ clock }), [], []];
  const peers = (): PeerLink['peer'][] => links.map(({ peer }) => peer).filter(({ session }) => !session.isClosed);
  const wiring = wireSync({ chain: ours.chain, clock, peers, blame: (_, { code }) => void blamed.push(code) });
  [sync, pause] = [wiring.get(SyncScheduler), wiring.get(MiningPause)];
});

afterEach(() => {
  sync.stop();
  ours.close();
  theirs.close();
});

function grow({ chain }: TestChain, count: number, entries: readonly string[] = []): void {
  acceptBatch(chain, mineChain(chain.tip, count, () => entries).blocks);
}

/** Replaces the peer by one with a new key. */
function connect(handlers: HandlerTable): PeerLink {
  const link = linkTo(net, `peer-${clock.monotonicMs()}`, handlers, theirs.chain.tip);
  links = [link];
  sync.consider(link.peer);
  return link;
}

/** Serves the headers, and of the blocks only those up to `maxHeight()`. */
function servingUpTo(maxHeight: () => number): HandlerTable {
  const honest = serving(theirs.chain);
  const isServed = (hash: Buffer): boolean => theirs.chain.node(decodeHashes([hash], 1)[0]!)!.height <= maxHeight();
  return {
    ...honest,
    getBlocks: (query) => ({
      $case: 'blocks',
      value: serveBlocks(theirs.chain, { ...query, hashes: query.hashes.filter(isServed) }),
    }),
  };
}

/** Counts the seconds in which the node may be behind. A peer with a new key and new headers comes every ten. */
async function secondsHeldUp(rounds: number, before: () => void = () => {}): Promise<number> {
  let seconds = 0;
  for (let round = 0; round < rounds; round++) {
    before();
    grow(theirs, 2);
    connect(servingUpTo(() => 0));
    for (let second = 0; second < 10; second++) {
      await clock.advance(1_000);
      if (sync.status.mayBeBehind) seconds += 1;
    }
  }
  return seconds;
}

it('is behind between two attempts to sync, without pausing the miner, until it has the blocks', async () => {
  grow(theirs, 90);
  let maxHeight = 9;
  connect(servingUpTo(() => maxHeight));
  await clock.advance(2_000);
  expect(sync.status).toMatchObject({ state: 'idle', height: 9, targetHeight: 90, ...BEHIND });
  expect(pause.isCatchingUp).toBe(false);
  maxHeight = 90;
  await clock.until('it has their tip', () => ours.chain.tip.height === 90, 60_000);
  expect(sync.status).toMatchObject(CURRENT);
});

it('stays behind for longer than the allowance while a slow link delivers blocks', async () => {
  grow(theirs, 400);
  connect(servingUpTo(() => clock.monotonicMs() / 500));
  await clock.advance(1_000);
  while (ours.chain.tip.height < 400) {
    expect(sync.status).toMatchObject(BEHIND);
    await clock.advance(1_000);
  }
  expect(clock.monotonicMs()).toBeGreaterThan(3 * ALLOWANCE_MS);
});

it('is not behind because of a claim without headers', async () => {
  grow(theirs, 5);
  connect({ getHeaders: () => new Promise(() => {}) });
  expect(sync.status).toMatchObject({ isBehind: false, mayBeBehind: true });
  await clock.advance(6_000);
  expect(sync.status).toMatchObject(CURRENT);
});

it('gives peers that withhold blocks one allowance an hour, whatever their keys and headers', async () => {
  expect(await secondsHeldUp(20)).toBe(ALLOWANCE_MS / 1000 - 1);
  links = [];
  await clock.advance(RESTORE_MS);
  expect(sync.status).toMatchObject(CURRENT);
  expect(await secondsHeldUp(20)).toBe(ALLOWANCE_MS / 1000 - 1);
});

it('does not renew the allowance when its own blocks overtake the withheld ones', async () => {
  const overtake = (): void => grow(ours, theirs.chain.tip.height + 1 - ours.chain.tip.height);
  expect(await secondsHeldUp(20, overtake)).toBeLessThanOrEqual(ALLOWANCE_MS / 1000);
});

it('is behind again when an honest peer delivers after the allowance was used up', async () => {
  await secondsHeldUp(7);
  grow(theirs, 50);
  connect(servingUpTo(() => 30));
  await clock.advance(2_000);
  expect(sync.status).toMatchObject({ height: 30, ...BEHIND });
});

it('is not behind a branch that its own rule refuses, even if the rest of that branch never arrives', async () => {
  ours.chain.branches.useOwnRules([{ fromHeight: 1, maxTransactions: 1 }]);
  grow(theirs, 3);
  grow(theirs, 1, ['one', 'two']);
  grow(theirs, 20);
  connect(servingUpTo(() => 4));
  await clock.advance(2_000);
  expect(sync.status).toMatchObject({ height: 3, targetHeight: 3, ...CURRENT });
});

it('is not behind valid headers on top of an invalid block', async () => {
  const bad = mineOn(ours.chain.genesis, [], { coinbaseHeight: 7 });
  const rest = mineChain(nodeOf(bad, ours.chain.genesis), 5);
  const blocks = [bad, ...rest.blocks];
  const handlers: HandlerTable = {
    getHeaders: () => ({
      $case: 'headers',
      value: { headers: blocks.map(({ bytes }) => ({ raw: bytes.subarray(0, 80) })) },
    }),
    getBlocks: () => ({ $case: 'blocks', value: { blocks: [{ raw: bad.bytes }] } }),
  };
  links = [linkTo(net, 'cheat', handlers, rest.nodes.at(-1)!)];
  sync.consider(links[0]!.peer);
  await clock.advance(1_000);
  expect(ours.chain.validator.invalidCode(bad.hash)).toBe('bad-cb-height');
  expect(sync.status).toMatchObject(CURRENT);
});

describe('on a slow link', () => {
  const slowDownTo = (kbits: number): void => void (net.conditions = { ...GOOD_LINK, bytesPerSecond: kbits * 125 });

  /** Counts the seconds in which `pay` would fail. A peer that sends headers but no blocks comes every 40. */
  async function secondsDrippedOn(rounds: number): Promise<number> {
    grow(theirs, 2_000);
    slowDownTo(24);
    let seconds = 0;
    for (let round = 0; round < rounds; round++) {
      for (const { peer } of links) peer.session.close('replaced');
      connect(servingUpTo(() => 0));
      for (let second = 0; second < 40; second++) {
        await clock.advance(1_000);
        if (sync.status.mayBeBehind) seconds += 1;
      }
    }
    return seconds;
  }

  it.each([
    [24, 2_000],
    [80, 8_000],
  ])('a new node is not in sync at %d kbit/s until it has all %d blocks', async (kbits, blocks) => {
    grow(theirs, blocks);
    slowDownTo(kbits);
    connect(serving(theirs.chain));
    while (ours.chain.tip.height < blocks) {
      expect(sync.status.mayBeBehind).toBe(true);
      if (ours.chain.tip.height === 0) expect(sync.status.state).not.toBe('idle');
      await clock.advance(1_000);
    }
    expect(sync.status).toMatchObject({ state: 'idle', ...CURRENT });
    expect(blamed).toEqual([]);
  });

  it('peers that drip valid headers for ever hold up a new node for a fixed time', async () => {
    const seconds = await secondsDrippedOn(20);
    expect(seconds).toBeGreaterThanOrEqual(STARTUP_GRACE_MS / 1000 - 1);
    expect(seconds).toBeLessThanOrEqual((STARTUP_GRACE_MS + ALLOWANCE_MS) / 1000);
    expect(sync.status).toMatchObject(CURRENT);
  });

  it('they get only the allowance once the node has caught up', async () => {
    grow(theirs, 3);
    connect(serving(theirs.chain));
    await clock.advance(2_000);
    expect(await secondsDrippedOn(20)).toBeLessThanOrEqual(ALLOWANCE_MS / 1000);
  });

  it('meeting another new node is not catching up', async () => {
    connect(serving(theirs.chain));
    expect(await secondsDrippedOn(3)).toBeGreaterThan(ALLOWANCE_MS / 1000);
  });

  it('the node stops waiting when the sender leaves', async () => {
    await secondsDrippedOn(1);
    links[0]!.peer.session.close('left');
    await clock.advance(1_000);
    expect(sync.status).toMatchObject({ state: 'idle', ...CURRENT });
  });
});
