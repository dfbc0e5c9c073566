import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  accept,
  acceptBatch,
  mineChain,
  mineOn,
  openChain,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { linkTo, serving, type PeerLink } from '../../../../../test/support/scripted-peer.js';
import { SeededRandom } from '../../../../playground/simulation/seeded-random.js';
import { wireSync } from '../../../../../test/support/sync-wiring.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Body } from '../protocol/messages.js';
import type { HandlerTable } from '../sessions/session.js';
import { PeersEvents } from '../peers.events.js';
import { MiningPause } from './mining-pause.js';
import { SyncScheduler } from './sync-scheduler.js';
import { LIMITS, decodeHashes, decodeTip, encodeTip } from '../protocol/wire.js';
import { decodeBlock } from '../../../../consensus/block.js';

const LIE = { length: 1_000_000, chainWork: 2n ** 200n, hash: 'ab'.repeat(32) };

describe('Sync without progress', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let ours: TestChain;
  let theirs: TestChain;
  let links: PeerLink[];
  let blamed: string[];
  let catchingUp: boolean[];
  let sync: SyncScheduler;
  let pause: MiningPause;
  beforeEach(() => {
    clock = new VirtualClock();
    net = new MemoryNetwork(clock, new SeededRandom(1));
    ours = openChain({ clock });
    theirs = openChain({ clock });
    [links, blamed, catchingUp] = [[], [], []];
    const wiring = wireSync({
      ...{ chain: ours.chain, clock },
      peers: () => links.map(({ peer }) => peer).filter(({ session }) => !session.isClosed),
      blame: (peer, { code }) => void blamed.push(`${peer.nodeId} ${code}`),
    });
    wiring.get(PeersEvents).on('catchingUp', (isCatchingUp) => void catchingUp.push(isCatchingUp));
    sync = wiring.get(SyncScheduler);
    pause = wiring.get(MiningPause);
  });
  afterEach(() => {
    sync.stop();
    ours.close();
    theirs.close();
  });

  const add = (name: string, handlers: HandlerTable, tip: PeerLink['peer']['tip'] = tipOf(theirs)): PeerLink => {
    const link = linkTo(net, name, handlers, tip);
    links.push(link);
    return link;
  };
  const tipOf = ({ chain }: TestChain): PeerLink['peer']['tip'] => decodeTip(encodeTip(chain.tip));
  const idle = (): Promise<void> => clock.until('sync is idle', () => sync.status.state === 'idle', 600_000);
  const caughtUp = (): Promise<void> =>
    clock.until('we have their tip', () => ours.chain.tip.hash === theirs.chain.tip.hash, 600_000);
  /** Simulates the peers' heartbeats for `durationMs`. */
  const heartbeats = async (durationMs: number): Promise<void> => {
    for (const endMs = clock.nowMs() + durationMs; clock.nowMs() < endMs;) {
      await clock.advance(5_000);
      for (const { peer } of links) sync.consider(peer);
    }
  };

  describe('if the blocks of a better branch', () => {
    const answerAfter = (delayMs: number, body: ReturnType<NonNullable<HandlerTable['getBlocks']>>): Promise<Body> =>
      new Promise((resolve) => void clock.after(delayMs, () => resolve(body as Body)));

    it('arrive quickly, reports that the node is catching up', async () => {
      acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 2_000).blocks);
      sync.consider(add('good', serving(theirs.chain)).peer);
      await caughtUp();
      await idle();
      expect(catchingUp).toEqual([true, false]);
    });

    it('never arrive, penalises the peer and still syncs with others', async () => {
      acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 500).blocks);
      const heavier = openChain({ clock });
      acceptBatch(heavier.chain, mineChain(heavier.chain.genesis, 1_700).blocks);
      const { getHeaders } = serving(heavier.chain);
      sync.consider(add('withholder', { getHeaders: getHeaders! }, tipOf(heavier)).peer);
      await clock.until('the blocks are requested', () => sync.status.state === 'blocks');
      expect(pause.isCatchingUp).toBe(false);
      add('honest', serving(theirs.chain));
      const startMs = clock.nowMs();
      await caughtUp();
      expect(clock.nowMs() - startMs).toBeLessThan(5_000);
      catchingUp.length = 0;
      await heartbeats(600_000);
      expect(catchingUp).toEqual([]);
      expect(new Set(blamed)).toEqual(new Set(['withholder stalling']));
      expect(blamed.length).toBeGreaterThanOrEqual(4);
      heavier.close();
    });

    it('arrive slowly, does not halt the node, and yields to other peers', async () => {
      acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 500).blocks);
      const heavier = openChain({ clock });
      acceptBatch(heavier.chain, mineChain(heavier.chain.genesis, 1_700).blocks);
      const handlers = serving(heavier.chain);
      const slow = add(
        'slow',
        { ...handlers, getBlocks: (message) => answerAfter(1_900, handlers.getBlocks!(message)) },
        tipOf(heavier),
      );
      sync.consider(slow.peer);
      await clock.until('the first blocks arrive', () => ours.chain.tip.height > 0);
      add('honest', serving(theirs.chain));
      await clock.until(
        "the honest peer's branch is stored",
        () => ours.chain.node(theirs.chain.tip.hash) !== undefined,
        25_000,
      );
      await clock.until('the heavier chain is synced', () => ours.chain.tip.hash === heavier.chain.tip.hash, 3_600_000);
      expect(catchingUp.filter(Boolean).length).toBeLessThanOrEqual(1);
      expect(blamed).toEqual([]);
      heavier.close();
    });

    describe('are large and arrive over a slow link,', () => {
      let heavier: TestChain;
      /** Returns the hashes of the blocks that were requested from the peer. */
      const hashesAsked = ({ remote }: PeerLink): string[] =>
        remote.received.flatMap((body) =>
          body.$case === 'getBlocks' ? decodeHashes(body.value.hashes, LIMITS.blocksRequested) : [],
        );
      const servingSlowly = ({ chain }: TestChain): HandlerTable => {
        const handlers = serving(chain);
        let answers = 0;
        // Stagger the responses, so that one request is sent while the other response is arriving.
        const getBlocks: HandlerTable['getBlocks'] = (message) =>
          answerAfter(answers++ === 0 ? 1_100 : 1_900, handlers.getBlocks!(message));
        return { ...handlers, getBlocks };
      };
      let thin: PeerLink;
      beforeEach(async () => {
        heavier = openChain({ clock });
        const texts = (block: number): string[] => [1, 2, 3].map((n) => `${block} ${n}`.padEnd(16_000, 'x'));
        for (let block = 0; block < 60; block++) accept(heavier.chain, mineOn(heavier.chain.tip, texts(block)));
        thin = add('thin', servingSlowly(heavier), tipOf(heavier));
        sync.consider(thin.peer);
        await clock.until('the first blocks arrive', () => ours.chain.tip.height > 0);
      });
      afterEach(() => heavier.close());

      it('yields to other peers but continues in the background, fetching no block twice', async () => {
        acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 30).blocks);
        add('honest', serving(theirs.chain));
        const isKnown = (): boolean => ours.chain.node(theirs.chain.tip.hash) !== undefined;
        await clock.until("the honest peer's branch is stored", isKnown, 12_000);
        expect(ours.chain.tip.hash).not.toBe(heavier.chain.tip.hash);
        await clock.until('the heavier chain is synced', () => ours.chain.tip.hash === heavier.chain.tip.hash, 90_000);
        const asked = hashesAsked(thin);
        expect(asked.length).toBe(new Set(asked).size);
      });

      it('also fetches them from a peer whose chain turns out to extend that branch', async () => {
        const { chain } = heavier;
        acceptBatch(theirs.chain, [
          ...Array.from({ length: 60 }, (_, index) =>
            decodeBlock(chain.blocks.bytesOf(chain.nodeAt(index + 1)!.hash)!),
          ),
          mineOn(chain.tip),
        ]);
        const longer = add('longer', servingSlowly(theirs));
        await caughtUp();
        const asked = [thin, longer].flatMap(hashesAsked);
        expect(asked.length).toBe(new Set(asked).size);
        expect(hashesAsked(longer).length).toBeGreaterThan(1);
        expect(blamed).toEqual([]);
      });
    });

    it('are withheld except for one per request, finishes promptly with an honest peer', async () => {
      acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 3_000).blocks);
      const honest = serving(theirs.chain);
      const drip = add('drip', {
        ...honest,
        getBlocks: (message) => answerAfter(1_700, honest.getBlocks!({ ...message, hashes: message.hashes.slice(-1) })),
      });
      add('honest', honest);
      sync.consider(drip.peer);
      const startMs = clock.nowMs();
      await caughtUp();
      expect(clock.nowMs() - startMs).toBeLessThan(10_000);
      expect(blamed).toEqual(['drip stalling']);
    });
  });

  it('requests headers from an honest peer while another peer sends its headers slowly', async () => {
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 300).blocks);
    const { blocks } = mineChain(theirs.chain.genesis, LIMITS.headers + 1);
    const slow = add(
      'slow',
      {
        getHeaders: () =>
          new Promise((resolve) => {
            const from = (slow.remote.count('getHeaders') - 1) % 2;
            const headers = blocks
              .slice(from, from + LIMITS.headers)
              .map(({ bytes }) => ({ raw: bytes.subarray(0, 80) }));
            clock.after(4_500, () => resolve({ $case: 'headers', value: { headers } }));
          }),
      },
      LIE,
    );
    add('honest', serving(theirs.chain));
    sync.consider(slow.peer);
    const startMs = clock.nowMs();
    await caughtUp();
    expect(clock.nowMs() - startMs).toBeLessThan(5_000);
    await heartbeats(600_000);
    expect(blamed.filter((line) => line === 'slow unproven-work').length).toBeGreaterThanOrEqual(4);
    expect(ours.chain.tip.hash).toBe(theirs.chain.tip.hash);
  });
});
