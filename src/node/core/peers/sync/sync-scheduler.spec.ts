import pino from 'pino';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  accept,
  acceptBatch,
  entry,
  mineChain,
  mineOn,
  openChain,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import { watchSyncs } from '../../../../../test/support/commit-syncs.js';
import { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { linkTo, serving, type PeerLink, type ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import { SeededRandom } from '../../../../playground/simulation/seeded-random.js';
import { SettableClock } from '../../../../../test/support/settable-clock.js';
import { wireSync } from '../../../../../test/support/sync-wiring.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { createBlock } from '../../../../consensus/block.js';
import type { HandlerTable } from '../sessions/session.js';
import { PeersEvents, type SyncState } from '../peers.events.js';
import { MiningPause } from './mining-pause.js';
import { MAX_FAILURES } from './peer-chooser.js';
import { SyncScheduler } from './sync-scheduler.js';
import { LIMITS, decodeHashes, decodeTip, encodeTip } from '../protocol/wire.js';

const LIE = { length: 1_000_000, chainWork: 2n ** 200n, hash: 'ab'.repeat(32) };

describe('SyncScheduler', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let ours: TestChain;
  let theirs: TestChain;
  let links: PeerLink[];
  let blamed: string[];
  let tooNew: string[];
  let states: SyncState[];
  let logged: string[];
  let sync: SyncScheduler;
  let pause: MiningPause;
  beforeEach(() => {
    clock = new VirtualClock();
    net = new MemoryNetwork(clock, new SeededRandom(1));
    ours = openChain({ clock });
    theirs = openChain({ clock });
    [links, blamed, tooNew, states, logged] = [[], [], [], [], []];
    const log = pino({}, { write: (line) => void logged.push(JSON.parse(line).msg) });
    const wiring = wireSync({
      ...{ chain: ours.chain, clock, log },
      peers: () => links.map(({ peer }) => peer).filter(({ session }) => !session.isClosed),
      blame: (peer, { code }) => void (code === 'time-too-new' ? tooNew : blamed).push(`${peer.nodeId} ${code}`),
    });
    wiring.get(PeersEvents).on('sync', (state) => void states.push(state));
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
  const requests = ({ received }: ScriptedPeer): number => received.length;

  it('syncs to the tip of a peer with more work, then becomes idle', async () => {
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 300).blocks);
    const { peer } = add('good', serving(theirs.chain));
    const syncs = watchSyncs(ours.database, 'blocks');
    sync.consider(peer);
    expect(sync.status.state).toBe('headers');
    await caughtUp();
    expect(new Set(syncs())).toEqual(new Set([false]));
    await idle();
    expect(states).toEqual(['headers', 'blocks', 'idle']);
    expect(sync.status).toMatchObject({ state: 'idle', progress: 1, height: 300, targetHeight: 300, peer: null });
    for (const { chain } of [ours, theirs]) chain.indexer.finish();
    expect(clock.pendingTimers).toBe(0);
  });

  it('logs what it missed before a session, and later only long syncs', async () => {
    const { peer } = add('good', serving(theirs.chain));
    for (const count of [1, 2, 10]) {
      acceptBatch(theirs.chain, mineChain(theirs.chain.tip, count).blocks);
      peer.sawTip(tipOf(theirs));
      sync.consider(peer);
      await caughtUp();
      await idle();
    }
    expect(logged).toEqual([
      'Caught up with good: 1 block, now at height 1',
      'Syncing 10 blocks to height 13 from good',
      'Caught up with good: 10 blocks, now at height 13',
    ]);
  });

  it('reports progress against validated headers, not against the claimed tip', async () => {
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 2_000).blocks);
    const { peer } = add('good', serving(theirs.chain), { ...LIE, hash: theirs.chain.tip.hash });
    sync.consider(peer);
    expect(sync.status).toMatchObject({ state: 'headers', targetHeight: 0, progress: 0, peer: 'good' });
    expect(pause.isCatchingUp).toBe(false);
    await clock.until('half of the blocks are connected', () => ours.chain.tip.height >= 1_000);
    const { state, progress, height, targetHeight } = sync.status;
    expect({ state, targetHeight }).toEqual({ state: 'blocks', targetHeight: 2_000 });
    expect(progress).toBe(height / 2_000);
    expect(pause.isCatchingUp).toBe(true);
    await caughtUp();
  });

  it('does nothing for a peer with less work, or a tip that we have', async () => {
    acceptBatch(ours.chain, mineChain(ours.chain.genesis, 3).blocks);
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 2).blocks);
    const behind = add('behind', serving(theirs.chain));
    const equal = add('equal', serving(ours.chain), tipOf(ours));
    for (const { peer } of [behind, equal]) sync.consider(peer);
    expect(sync.status.state).toBe('idle');
  });

  it('fetches an unknown tip of equal work, and stays on the one seen first', async () => {
    acceptBatch(ours.chain, mineChain(ours.chain.genesis, 3).blocks);
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 3).blocks);
    const tip = ours.chain.tip;
    const { peer } = add('equal', serving(theirs.chain));
    sync.consider(peer);
    await idle();
    expect(ours.chain.tip).toBe(tip);
    expect(ours.chain.competingTips().map(({ hash }) => hash)).toEqual([theirs.chain.tip.hash]);
    sync.consider(peer);
    expect(sync.status.state).toBe('idle');
  });

  it('reorganises onto a longer fork', async () => {
    const { blocks, nodes } = mineChain(ours.chain.genesis, 10);
    for (const { chain } of [ours, theirs]) acceptBatch(chain, blocks);
    acceptBatch(ours.chain, mineChain(nodes[9]!, 30).blocks);
    acceptBatch(theirs.chain, mineChain(nodes[9]!, 31).blocks);
    sync.consider(add('fork', serving(theirs.chain)).peer);
    await caughtUp();
  });

  it('picks up blocks that a peer finds while the sync runs', async () => {
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 500).blocks);
    const { peer } = add('good', serving(theirs.chain));
    sync.consider(peer);
    await clock.until('the block download starts', () => sync.status.state === 'blocks');
    accept(theirs.chain, mineOn(theirs.chain.tip));
    peer.sawTip(tipOf(theirs));
    sync.consider(peer);
    await caughtUp();
    await idle();
  });

  it('switches to a better peer that appeared during a run once that run ends', async () => {
    const { blocks } = mineChain(theirs.chain.genesis, 400);
    const other = openChain({ clock });
    acceptBatch(other.chain, blocks.slice(0, 100));
    acceptBatch(theirs.chain, blocks);
    sync.consider(add('short', serving(other.chain), tipOf(other)).peer);
    sync.consider(add('long', serving(theirs.chain)).peer);
    await caughtUp();
    other.close();
  });

  it('does not penalise a peer that reorganised away from the tip it had advertised', async () => {
    const { blocks } = mineChain(theirs.chain.genesis, 50);
    acceptBatch(theirs.chain, blocks);
    const { peer } = add('good', serving(theirs.chain));
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 60).blocks);
    sync.consider(peer);
    await caughtUp();
    await idle();
    expect(blamed).toEqual([]);
  });

  describe('a false tip', () => {
    it.each([
      ['without any headers behind it', (test: TestChain) => serving(test.chain)],
      ['from a silent peer', () => ({})],
    ] as const)('%s costs a bounded number of requests, and never hangs', async (_, handlersOf) => {
      const { peer, remote } = add('liar', handlersOf(ours), LIE);
      sync.consider(peer);
      await heartbeats(60_000);
      expect(requests(remote)).toBeGreaterThanOrEqual(2);
      expect(requests(remote)).toBeLessThanOrEqual(8);
      const failedBefore = sync.failedRuns;
      await heartbeats(600_000);
      expect(requests(remote)).toBeLessThanOrEqual(20);
      // The MinichainSyncStuck alert fires at 4 failed runs within 10 minutes.
      expect(sync.failedRuns - failedBefore).toBeGreaterThanOrEqual(4);
      await idle();
    });

    it('from many peers does not starve an honest peer', async () => {
      acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 20).blocks);
      const attackers = Array.from({ length: 8 }, (_, index) =>
        add(`liar${index}`, {}, { ...LIE, chainWork: 2n ** 201n }),
      );
      add('honest', serving(theirs.chain));
      sync.consider(attackers[0]!.peer);
      await clock.until('we have their tip', () => ours.chain.tip.hash === theirs.chain.tip.hash, 60_000);
      accept(theirs.chain, mineOn(theirs.chain.tip));
      links.at(-1)!.peer.sawTip(tipOf(theirs));
      await heartbeats(60_000);
      expect(ours.chain.tip.hash).toBe(theirs.chain.tip.hash);
    });

    it('with headers but no bodies is abandoned, and retried later automatically', async () => {
      acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 20).blocks);
      const { getHeaders, getBlocks } = serving(theirs.chain);
      const { remote } = add('withholder', { getHeaders: getHeaders! });
      sync.consider(links[0]!.peer);
      await clock.until('the run is abandoned', () => states.includes('idle'), 10_000);
      expect(ours.chain.tip.height).toBe(0);
      remote.handlers = { getHeaders: getHeaders!, getBlocks: getBlocks! };
      await clock.until('we have their tip', () => ours.chain.tip.hash === theirs.chain.tip.hash, 20_000);
    });
  });

  describe('claims that are never backed', () => {
    const HOST = '192.0.2.1';
    /** Connects a peer with a new key from the shared host, and lets the node consider its claim. */
    const join = (handlers: HandlerTable, tip: PeerLink['peer']['tip'] = LIE, host = HOST): PeerLink => {
      const link = add(`peer${links.length}`, handlers, tip);
      vi.spyOn(link.peer.session, 'remoteHost', 'get').mockReturnValue(host);
      sync.consider(link.peer);
      return link;
    };
    const withdraw = ({ peer }: PeerLink): ReturnType<NonNullable<HandlerTable['getHeaders']>> => {
      for (const tip of [{ ...LIE, chainWork: 1n }, LIE]) peer.sawTip(tip);
      return { $case: 'headers', value: { headers: [] } };
    };
    const lie = async (answer: (link: PeerLink) => HandlerTable = withdrawing): Promise<void> => {
      const failed = sync.failedRuns;
      const link = join({});
      link.remote.handlers = answer(link);
      await clock.until('the run has failed', () => sync.failedRuns > failed, 10_000);
      link.peer.session.close('bye');
    };
    const withdrawing = (link: PeerLink): HandlerTable => ({ getHeaders: () => withdraw(link) });
    const leaving = (link: PeerLink): HandlerTable => ({
      getHeaders: () => {
        link.remote.session.close('bye');
        return withdraw(link);
      },
    });
    const showingOldFork = (): HandlerTable => serving(theirs.chain);

    it.each([
      ['withdraws its claim', withdrawing],
      ['leaves', leaving],
      ['stays silent', (): HandlerTable => ({})],
      ['shows a valid header of an old fork', showingOldFork],
    ])('are reported only once if a peer %s and returns with a new key', async (_, answer) => {
      acceptBatch(ours.chain, mineChain(ours.chain.genesis, 5).blocks);
      accept(theirs.chain, mineOn(theirs.chain.genesis, ['old fork']));
      for (let round = 0; round < MAX_FAILURES; round++) await lie(answer);
      join({});
      expect(states).toEqual(['headers', 'idle']);
      expect(sync.status).toMatchObject({ state: 'idle', progress: 1, peer: null });
      expect(sync.hasBetterPeer).toBe(false);
    });

    it('are not backed by a header from the future', async () => {
      const time = Math.floor(clock.nowMs() / 1000) + 86_400;
      const ahead = openChain({ clock: new SettableClock(clock, 86_400_000) });
      accept(ahead.chain, mineOn(ahead.chain.genesis, [], { time }));
      await lie(() => serving(ahead.chain));
      ahead.close();
      join({});
      expect(sync.status.state).toBe('idle');
    });

    it('are not forgotten on restart(), and say nothing about another host', async () => {
      await lie();
      sync.restart();
      join({}).peer.session.close('bye');
      expect(sync.status.state).toBe('idle');
      await clock.until('the run has failed', () => sync.failedRuns === 2);
      join({}, LIE, '192.0.2.2');
      expect(sync.status.state).toBe('headers');
    });

    it('neither delay nor hide a sync with an honest node on the same host', async () => {
      for (let round = 0; round < MAX_FAILURES; round++) await lie();
      acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 20).blocks);
      states.length = 0;
      const honest = join(serving(theirs.chain), tipOf(theirs));
      await clock.until('the blocks are requested', () => sync.status.state === 'blocks', 500);
      expect(sync.hasBetterPeer).toBe(true);
      await caughtUp();
      await idle();
      expect(states).toEqual(['headers', 'blocks', 'idle']);

      await lie();
      expect(states).toHaveLength(3);
      accept(theirs.chain, mineOn(theirs.chain.tip));
      honest.peer.sawTip(tipOf(theirs));
      sync.consider(honest.peer);
      expect(sync.status.state).toBe('headers');
      await caughtUp();
    });

    it('do not hide a long fetch of headers, from its first response on', async () => {
      await lie();
      acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, LIMITS.headers + 1).blocks);
      const { remote } = join(serving(theirs.chain), tipOf(theirs));
      await clock.until('the first request arrives', () => remote.count('getHeaders') === 1);
      remote.handlers = {};
      await clock.until('the sync is reported', () => sync.status.state === 'headers', 500);
    });

    it('cost a node that changes to a lighter branch nothing', async () => {
      const link = join({});
      link.remote.handlers = {
        getHeaders: () => {
          link.peer.sawTip(tipOf(theirs));
          return { $case: 'headers', value: { headers: [] } };
        },
      };
      await idle();
      link.remote.handlers = serving(theirs.chain);
      acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 3).blocks);
      link.peer.sawTip(tipOf(theirs));
      await heartbeats(5_000);
      await caughtUp();
      expect(states).toContain('blocks');
      expect(blamed).toEqual([]);
    });
  });

  it('retries blocks from the far future once their time has come', async () => {
    const fast = new SettableClock(clock, 90_000);
    const ahead = openChain({ clock: fast });
    accept(ahead.chain, mineOn(ahead.chain.genesis, [], { time: Math.floor(fast.nowMs() / 1000) + 7_200 }));
    sync.consider(add('ahead', serving(ahead.chain), tipOf(ahead)).peer);
    await clock.advance(80_000);
    expect(ours.chain.tip.height).toBe(0);
    expect(sync.status.state).toBe('idle');
    await clock.until('the block is accepted', () => ours.chain.tip.hash === ahead.chain.tip.hash, 100_000);
    expect(blamed).toEqual([]);
    expect(new Set(tooNew)).toEqual(new Set(['ahead time-too-new']));
    ahead.close();
  });

  it.each([-3 * 3_600_000, -50_000])('retries a failed peer even if the clock jumps by %i ms', async (jumpMs) => {
    sync = wireSync({ chain: ours.chain, clock, peers: () => links.map(({ peer }) => peer), blame: () => {} }).get(
      SyncScheduler,
    );
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 5).blocks);
    const { peer, remote } = add('slow to wake', {});
    sync.consider(peer);
    await idle();
    remote.handlers = serving(theirs.chain);
    clock.jumpWall(jumpMs);
    await clock.until('we have their tip', () => ours.chain.tip.hash === theirs.chain.tip.hash, 10_000);
  });

  it('penalises a peer that sends wrong bodies, and finishes with another', async () => {
    const { blocks } = mineChain(theirs.chain.genesis, 20, () => ['honest']);
    acceptBatch(theirs.chain, blocks);
    const honest = serving(theirs.chain);
    const forged = blocks.map((block) => createBlock(block.header, [block.transactions[0]!, entry('forged')]));
    const { peer } = add('forger', {
      ...honest,
      getBlocks: ({ hashes }) => {
        const asked = new Set<string>(decodeHashes(hashes, LIMITS.blocksRequested));
        const answer = forged.filter(({ hash }) => asked.has(hash)).map(({ bytes }) => ({ raw: bytes }));
        return { $case: 'blocks', value: { blocks: answer } };
      },
    });
    add('good', honest);
    sync.consider(peer);
    await caughtUp();
    expect(blamed).toEqual(['forger bad-txnmrklroot']);
  });

  it('penalises a peer that sends headers that break a rule', async () => {
    const bad = mineOn(theirs.chain.genesis, [], { bits: 0x207fffff });
    const { peer } = add(
      'liar',
      {
        getHeaders: () => ({ $case: 'headers', value: { headers: [{ raw: bad.bytes.subarray(0, 80) }] } }),
      },
      LIE,
    );
    sync.consider(peer);
    await clock.advance(1_000);
    expect(blamed).toEqual(['liar bad-diffbits']);
    expect(sync.status.state).toBe('idle');
  });

  it('becomes idle if its peer disconnects mid-run, and resumes with another peer', async () => {
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 400).blocks);
    const { peer, remote } = add('leaver', serving(theirs.chain));
    sync.consider(peer);
    await clock.until('the block download starts', () => sync.status.state === 'blocks');
    remote.session.close('bye');
    await idle();
    const good = add('good', serving(theirs.chain));
    sync.consider(good.peer);
    await caughtUp();
  });

  it('penalises nobody for an internal error, and resumes once the error has cleared', async () => {
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 5).blocks);
    let isFull = true;
    ours.chain.events.on('committing', () => {
      if (isFull) throw new Error('disk full');
    });
    sync.consider(add('good', serving(theirs.chain)).peer);
    await clock.advance(1_000);
    expect(sync.status.state).toBe('idle');
    isFull = false;
    await caughtUp();
    expect(blamed).toEqual([]);
  });

  it('ends the current run on stop(), and starts no more', async () => {
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 400).blocks);
    const { peer } = add('good', serving(theirs.chain));
    sync.consider(peer);
    await clock.until('the block download starts', () => sync.status.state === 'blocks');
    sync.stop();
    await clock.advance(1_000);
    const height = ours.chain.tip.height;
    sync.restart();
    sync.consider(peer);
    await clock.advance(60_000);
    expect(ours.chain.tip.height).toBe(height);
  });

  it('retries failed peers immediately on restart()', async () => {
    acceptBatch(theirs.chain, mineChain(theirs.chain.genesis, 5).blocks);
    const { peer, remote } = add('slow to wake', {});
    sync.consider(peer);
    await idle();
    remote.handlers = serving(theirs.chain);
    const startMs = clock.nowMs();
    sync.restart();
    await caughtUp();
    expect(clock.nowMs() - startMs).toBeLessThan(1_000);
  });
});
