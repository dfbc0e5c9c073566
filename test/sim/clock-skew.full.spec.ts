import { pino } from 'pino';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { SyncScheduler } from '../../src/node/core/peers/sync/sync-scheduler.js';
import type { Node } from '../../src/node/node.js';
import { MemoryNetwork } from '../../src/playground/simulation/memory-network.js';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { chooseSeed } from '../support/seed.js';
import { SettableClock } from '../support/settable-clock.js';
import { addressOf, createSimNode } from '../support/sim-node.js';
import { VirtualClock } from '../../src/playground/simulation/virtual-clock.js';

const HOUR_MS = 3_600_000;
/** Longer than the maximum delay before headers are requested from a peer again. */
const AWAKE_MS = 70_000;
const NAMES = ['n1', 'n2', 'n3', 'n4'];

interface Line {
  readonly level: number;
  readonly msg: string;
  readonly peers?: number;
  readonly connected?: number;
  readonly secondsBehind?: number;
}

/** A node with its clock and its log. */
interface Member {
  readonly node: Node;
  readonly clock: SettableClock;
  readonly log: Line[];
}

describe('a node whose clock is wrong', () => {
  let clock: VirtualClock;
  let members: Map<string, Member>;
  beforeEach(async () => {
    clock = new VirtualClock();
    members = new Map();
    const random = new SeededRandom(chooseSeed());
    const net = new MemoryNetwork(clock, random.fork());
    for (const name of NAMES) {
      const own = new SettableClock(clock);
      const log: Line[] = [];
      const logger = pino({ level: 'info' }, { write: (line) => void log.push(JSON.parse(line) as Line) });
      const node = await createSimNode(
        name,
        { bootstrap: NAMES.filter((other) => other !== name) },
        { dataDir: ':memory:', clock: own, random: random.fork(), dialer: net.dialerOf(name), logger },
      );
      net.listen(addressOf(name), (channel) => node.peers.acceptInbound(channel));
      await node.start();
      members.set(name, { node, clock: own, log });
    }
    await clock.until('all nodes are connected to each other', () => nodes().every(isMeshed));
    await mine('n1', 3);
    await clock.until('all nodes have the same tip', () => tips().size === 1);
    await clock.advance(10_000);
  });
  afterEach(async () => {
    for (const node of nodes()) await node.close();
  });

  const member = (name: string): Member => members.get(name)!;
  const nodes = (): Node[] => [...members.values()].map(({ node }) => node);
  const isMeshed = ({ peers }: Node): boolean => peers.views.summary().connected === NAMES.length - 1;
  const tipOf = (name: string): string => member(name).node.chain.tip.hash;
  const tips = (names: readonly string[] = NAMES): Set<string> => new Set(names.map(tipOf));
  const mine = (name: string, blocks: number): Promise<unknown> =>
    clock.during(`${name} mines ${blocks}`, member(name).node.miner.mine(blocks));
  const warnings = (name: string): Line[] =>
    member(name).log.filter(({ msg }) => msg.startsWith('The clock of this node'));
  /**
   * Advances all clocks by `durationMs`. Only the last AWAKE_MS are simulated, because simulating all of it would be
   * slow.
   */
  const pass = async (durationMs: number): Promise<void> => {
    for (const { clock: own } of members.values()) own.offsetMs += durationMs - AWAKE_MS;
    await clock.advance(AWAKE_MS);
  };
  /** Asserts that no node has lost a session, penalised a peer, or logged an error or misbehaviour. */
  const expectNoPenalties = (): void => {
    for (const { node, log } of members.values()) {
      expect(isMeshed(node)).toBe(true);
      expect(node.peers.views.list().map(({ score }) => score)).toEqual(Array(NAMES.length - 1).fill(0));
      expect(log.filter(({ msg, level }) => level >= 50 || /misbehaved|Disconnected/.test(msg))).toEqual([]);
    }
  };

  describe('three hours ahead', () => {
    beforeEach(() => {
      member('n4').clock.offsetMs = 3 * HOUR_MS;
    });

    it('mines blocks that other nodes accept only once their timestamps are valid', async () => {
      await mine('n4', 2);
      const early = tipOf('n4');
      await pass(HOUR_MS / 2);
      expect(tips(['n1', 'n2', 'n3']).size).toBe(1);
      expect(tipOf('n1')).not.toBe(early);
      expectNoPenalties();
      // The rules allow timestamps two hours ahead, so the blocks become valid an hour after they were mined.
      await pass(HOUR_MS / 2 + AWAKE_MS);
      expect([...tips()]).toEqual([early]);
      expectNoPenalties();
    });

    it('follows the other nodes when they have more work, and abandons its own blocks', async () => {
      await mine('n4', 2);
      const early = tipOf('n4');
      await mine('n1', 3);
      await clock.until('n4 follows', () => tips().size === 1);
      await pass(2 * HOUR_MS);
      expect(tips().size).toBe(1);
      expect(tipOf('n4')).not.toBe(early);
      expectNoPenalties();
    });

    it('does not skew the clocks or block times of correct nodes that follow it', async () => {
      await mine('n4', 1);
      await pass(HOUR_MS + AWAKE_MS);
      await mine('n1', 1);
      await clock.until('all follow', () => tips().size === 1);
      const { tip } = member('n2').node.chain;
      expect(tip.time).toBeLessThanOrEqual(member('n2').clock.nowMs() / 1000);
      expectNoPenalties();
    });

    it('logs one warning, and logs again when the clock is corrected', async () => {
      for (let round = 0; round < 5; round++) {
        await mine('n4', 1);
        await clock.advance(20_000);
      }
      expect(warnings('n4')).toHaveLength(1);
      expect(warnings('n4')[0]!.msg).toMatch(/ahead of its peers'/);
      for (const name of ['n1', 'n2', 'n3']) expect(warnings(name)).toEqual([]);
      member('n4').clock.offsetMs = 0;
      await mine('n1', 6);
      await clock.until('n4 follows', () => tips().size === 1);
      await mine('n4', 1);
      await clock.until('all follow n4', () => tips().size === 1);
      const allClearLines = (): Line[] => member('n4').log.filter(({ msg }) => msg.includes('agrees with those'));
      await clock.until('n4 logs that its clock is correct', () => allClearLines().length > 0, 1_000);
      expect(allClearLines()).toHaveLength(1);
      expect(warnings('n4')).toHaveLength(1);
      expectNoPenalties();
    });

    it('requests new blocks again after its clock is set back', async () => {
      await mine('n4', 1);
      await clock.advance(60_000);
      member('n4').clock.offsetMs = 0;
      await mine('n1', 2);
      await clock.until('n4 follows', () => tips().size === 1, 70_000);
    });
  });

  describe('three hours behind', () => {
    beforeEach(() => {
      member('n4').clock.offsetMs = -3 * HOUR_MS;
    });

    it("rejects the other nodes' blocks without penalising them, and logs the likely cause once", async () => {
      const before = tipOf('n4');
      for (const name of ['n1', 'n2', 'n3', 'n1', 'n2', 'n3']) {
        await mine(name, 1);
        await clock.advance(20_000);
      }
      expect(tips(['n1', 'n2', 'n3']).size).toBe(1);
      expect(tipOf('n4')).toBe(before);
      expect(warnings('n4')).toEqual([expect.objectContaining({ connected: 3, level: 40 })]);
      expect(warnings('n4')[0]!.msg).toMatch(/behind its peers'.*check date, time and time zone/);
      expect(warnings('n4')[0]!.secondsBehind).toBeGreaterThan(10_000);
      expect(member('n4').node.peers.syncStatus().state).toBe('idle');
      expectNoPenalties();
    });

    it('catches up within two heartbeats after its clock is corrected', async () => {
      await mine('n1', 3);
      await clock.advance(3 * 60_000);
      expect(tips().size).toBe(2);
      member('n4').clock.offsetMs = 0;
      await clock.until('n4 has caught up', () => tips().size === 1, 11_000);
      await mine('n2', 1);
      await clock.until('n4 accepts new blocks', () => tips().size === 1, 1_000);
    });

    it('cannot mine on blocks that are ahead of its clock, and logs why', async () => {
      const failure = member('n4').node.miner.mine(1);
      await expect(clock.during('n4 tries to mine', failure)).rejects.toMatchObject({ code: 'time-too-new' });
      expect(
        member('n4')
          .log.filter(({ level }) => level >= 40)
          .map(({ msg }) => msg),
      ).toEqual(["Cannot mine, because the chain is ahead of this machine's clock; next attempt in 1 s"]);
    });

    it('mines blocks that all other nodes accept, once the tip is old enough', async () => {
      await pass(4 * HOUR_MS);
      await mine('n4', 2);
      await clock.until('all follow', () => tips().size === 1, 10_000);
      expectNoPenalties();
    });

    it('backs off when it requests blocks that it cannot accept yet', async () => {
      await mine('n1', 1);
      const sync = member('n4').node.app.get(SyncScheduler);
      const before = sync.failedRuns;
      await clock.advance(10 * 60_000);
      const runs = sync.failedRuns - before;
      // Each of the three peers is queried after 4, 8, 16 and 32 s, then every 64 s.
      expect(runs).toBeGreaterThanOrEqual(10);
      expect(runs).toBeLessThanOrEqual(3 * (4 + 10));
    });
  });
});
