import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLog } from '../../../../../test/support/chain-builders.js';
import { SeededRandom } from '../../../../playground/simulation/seeded-random.js';
import { chooseSeed } from '../../../../../test/support/seed.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { openDatabase, type Database } from '../../../base/storage/database.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { HostRanges } from './host-ranges.js';
import { PeerBook } from './peer-book.js';
import { PeerStore } from './peer.store.js';

/** A loopback sender, to which the per-sender limit does not apply. */
const SENDER = '127.0.0.1';
const node = (name: string): { key: string; nodeId: string } => ({ key: name, nodeId: name });
const ranges = new HostRanges(['10.0.0.0/8']);
const DAY_MS = 24 * 60 * 60 * 1000;

describe('PeerBook', () => {
  let clock: VirtualClock;
  let database: Database;
  let random: { next: () => number; bytes: () => Uint8Array };
  beforeEach(() => {
    clock = new VirtualClock();
    database = openDatabase(':memory:', silentLog);
    random = { next: () => 0.5, bytes: () => new Uint8Array() };
  });
  afterEach(() => void database.close());

  const open = (...bootstrap: readonly string[]): PeerBook => {
    const store = new PeerStore(database, (error) => {
      throw error;
    });
    return new PeerBook(store, clock, random, ranges, { network: { bootstrapNodes: bootstrap } } as NodeConfig);
  };
  const due = (book: PeerBook, isUnwanted: Parameters<PeerBook['due']>[0] = () => false): string[] =>
    book.due(isUnwanted).map(({ address }) => address);
  const addresses = (book: PeerBook): string[] => book.known.map(({ address }) => address);
  /** Dials the address unsuccessfully whenever it is due, and returns the delays between the dials. */
  const pauses = async (book: PeerBook, address: string, count: number): Promise<number[]> => {
    const result: number[] = [];
    while (result.length < count) {
      book.dialling(address);
      const sinceMs = clock.nowMs();
      while (!due(book).includes(address)) {
        if (!addresses(book).includes(address)) return result;
        await clock.advance(25);
      }
      result.push(clock.nowMs() - sinceMs);
    }
    return result;
  };

  it('dials only the given addresses while it is restricted, and neither forgets nor protects them', () => {
    const book = open('10.0.0.1:1');
    book.dialOnly(['10.0.0.2:1']);
    expect([due(book), book.isReserved('10.0.0.1:1'), book.isReserved('10.0.0.2:1')]).toEqual([
      ['10.0.0.2:1'],
      false,
      true,
    ]);
    for (let dials = 0; dials < 20; dials++) book.dialling('10.0.0.2:1');
    book.protectPeers(['10.0.0.2:1']);
    book.dialOnly(undefined);
    expect([due(book), book.isReserved('10.0.0.2:1')]).toEqual([['10.0.0.1:1', '10.0.0.2:1'], false]);
  });

  it('remembers which peer first named an address', () => {
    const book = open('b:1');
    for (const sender of ['ada', 'bob']) for (const address of ['b:1', 'l:1']) book.learn(address, SENDER, sender);
    book.claimed('c:1', 'key', SENDER, 'cy');
    expect(book.known.map(({ learntFrom }) => learntFrom)).toEqual([undefined, 'ada', 'cy']);
  });

  it('uses a temporary address until a restart, whether it was marked before or after it was reached', () => {
    const book = open();
    book.forgetAtRestart('early:1');
    for (const address of ['early:1', 'late:1', 'kept:1']) book.reached(address, node(address));
    book.protectPeers(['early:1', 'late:1']);
    book.forgetAtRestart('late:1');
    expect(due(book)).toEqual(['early:1', 'late:1', 'kept:1']);
    const restarted = open();
    expect(addresses(restarted)).toEqual(['kept:1']);
    expect([restarted.isReserved('early:1'), restarted.isReserved('late:1')]).toEqual([false, false]);
  });

  describe('dialling', () => {
    it('starts with the bootstrap nodes, followed by learnt addresses', () => {
      const book = open('b1:1', 'b2:1');
      book.learn('l:1', SENDER);
      expect(due(book)).toEqual(['b1:1', 'b2:1', 'l:1']);
    });

    it('doubles the back-off of a bootstrap node up to ten seconds, and never gives up', async () => {
      const book = open('b:1');
      expect(await pauses(book, 'b:1', 9)).toEqual([250, 500, 1000, 2000, 4000, 8000, 10_000, 10_000, 10_000]);
      for (let dial = 0; dial < 2_000; dial++) book.dialling('b:1');
      expect(addresses(book)).toEqual(['b:1']);
      await clock.advance(10_000);
      expect(due(book)).toEqual(['b:1']);
    });

    it('jitters the back-off by up to 50% in either direction', async () => {
      const seed = chooseSeed();
      const seeded = new SeededRandom(seed);
      for (let round = 0; round < 200; round++) {
        random.next = () => seeded.next();
        const book = open('b:1');
        book.dialling('b:1');
        await clock.advance(124);
        expect(due(book), `seed ${seed}`).toEqual([]);
        await clock.advance(375 - 124);
        expect(due(book), `seed ${seed}`).toEqual(['b:1']);
      }
    });

    it('forgets a learnt address after ten dials if it was never reached', async () => {
      const book = open();
      book.learn('l:1', SENDER);
      const waits = await pauses(book, 'l:1', 99);
      expect(waits).toEqual([250, 500, 1000, 2000, 4000, 8000, 16_000, 32_000, 64_000, 128_000]);
      expect(addresses(book)).toEqual([]);
    });

    it('retries a previously reached address every minute, and forgets it after a week without a response', async () => {
      const book = open();
      book.reached('l:1', node('n1'));
      const waits = await pauses(book, 'l:1', 12);
      expect(waits.slice(-2)).toEqual([60_000, 60_000]);
      await clock.advance(7 * DAY_MS);
      book.dialling('l:1');
      expect(addresses(book)).toEqual([]);
      expect(addresses(open())).toEqual([]);
    });

    it('skips connected nodes, and returns one address per node', () => {
      const book = open('b:1');
      for (const address of ['x:1', 'y:1']) book.reached(address, node('n1'));
      book.reached('z:1', node('n2'));
      expect(due(book)).toEqual(['b:1', 'x:1', 'z:1']);
      expect(due(book, ({ key }) => key === 'n1')).toEqual(['b:1', 'z:1']);
      expect(due(book, ({ address }) => address === 'b:1')).toEqual(['x:1', 'z:1']);
    });
  });

  describe('a session', () => {
    it('that lasted resets the back-off when it ends', async () => {
      const book = open('b:1');
      for (let dial = 0; dial < 6; dial++) book.dialling('b:1');
      book.reached('b:1', node('n1'));
      expect(due(book)).toEqual([]);
      book.lost('n1');
      expect(due(book)).toEqual([]);
      await clock.advance(250);
      expect(due(book)).toEqual(['b:1']);
      expect((await pauses(book, 'b:1', 2))[0]).toBe(250);
    });

    it('does not reset the back-off by opening, so a node that keeps dropping us is not redialled rapidly', async () => {
      const book = open('b:1');
      const begin = clock.nowMs();
      let dials = 0;
      for (; clock.nowMs() - begin < 60_000; await clock.advance(50)) {
        if (!due(book).includes('b:1')) continue;
        book.dialling('b:1');
        book.reached('b:1', node('n1'));
        dials += 1;
      }
      expect(dials).toBeLessThan(15);
    });

    it('records when its node was last seen', async () => {
      const book = open();
      book.reached('l:1', node('n1'));
      const reachedMs = clock.nowMs();
      expect(book.known[0]).toMatchObject({ nodeId: 'n1', lastSeenMs: reachedMs });
      await clock.advance(5_000);
      book.lost('n1');
      expect(book.known[0]!.lastSeenMs).toBe(reachedMs + 5_000);
    });
  });

  describe('addresses', () => {
    it('are learnt only once', () => {
      const book = open('b:1');
      expect(book.learn('l:1', SENDER)).toBe(true);
      for (const address of ['l:1', 'b:1', `${'x'.repeat(300)}:1`]) expect(book.learn(address, SENDER)).toBe(false);
      expect(addresses(book)).toEqual(['b:1', 'l:1']);
    });

    it('of this node are never kept, whatever their source', () => {
      const book = open('me:1');
      book.noteOwn('me:1');
      expect(book.learn('me:1', SENDER)).toBe(false);
      book.claimed('me:1', 'n1', SENDER);
      expect(addresses(book)).toEqual([]);
    });

    it('are limited in number: those with the most failures are evicted, and reached ones never are', () => {
      const book = open('b:1');
      book.reached('good:1', node('n1'));
      for (let index = 0; index < 998; index++) book.learn(`l${index}:1`, SENDER);
      expect(book.size).toBe(1_000);
      expect(book.learn('new:1', SENDER)).toBe(false);
      for (const address of ['b:1', 'good:1', 'l5:1', 'l7:1', 'l7:1', 'l9:1']) book.dialling(address);
      expect(book.learn('new:1', SENDER)).toBe(true);
      expect(addresses(book)).not.toContain('l7:1');
      for (let index = 0; index < 10; index++) book.learn(`other${index}:1`, SENDER);
      expect(book.size).toBe(1_000);
      expect(addresses(book)).toEqual(expect.arrayContaining(['b:1', 'good:1', 'l0:1']));
    });

    it('advertised by a connected node are dialled last, and are not trusted until then', async () => {
      const book = open('b:1');
      book.learn('heard:1', SENDER);
      book.reached('known:1', node('n1'));
      for (const address of ['b:1', 'known:1', 'new:1']) book.claimed(address, 'liar', SENDER);
      expect(due(book)).toEqual(['b:1', 'known:1', 'heard:1']);
      expect(book.known.find(({ address }) => address === 'new:1')).toMatchObject({
        key: undefined,
        nodeId: undefined,
      });
      await clock.advance(10_000);
      expect(due(book)).toEqual(['b:1', 'known:1', 'heard:1', 'new:1']);
      expect(addresses(open())).toEqual(['known:1']);
    });
  });

  describe.each([-5 * 60_000, -24 * 3_600_000, 24 * 3_600_000])('when the wall clock jumps by %i ms', (jumpMs) => {
    it('redials exactly when the back-off expires', async () => {
      const book = open('b:1');
      book.dialling('b:1');
      clock.jumpWall(jumpMs);
      expect(due(book)).toEqual([]);
      await clock.advance(400);
      expect(due(book)).toEqual(['b:1']);
    });

    it('does not mistake the jump for a period without responses', async () => {
      const book = open();
      book.reached('l:1', node('n1'));
      for (let jumps = 0; jumps < 12; jumps++) {
        clock.jumpWall(jumpMs);
        book.dialling('l:1');
      }
      expect(addresses(book)).toEqual(['l:1']);
    });
  });

  it('treats a stored last-seen time in the future as now', async () => {
    open().reached('l:1', node('n1'));
    clock.jumpWall(-10 * 24 * 3_600_000);
    const book = open();
    for (let dials = 0; dials < 12; dials++) book.dialling('l:1');
    expect(addresses(book)).toEqual(['l:1']);
    await clock.advance(7 * 24 * 3_600_000 + 1);
    book.dialling('l:1');
    expect(addresses(book)).toEqual([]);
  });

  describe('protected peers', () => {
    it('are dialled first after a restart, once, whatever else the book contains', () => {
      const book = open('boot:1');
      for (const name of ['a', 'b', 'c']) book.reached(`${name}:1`, node(name));
      book.protectPeers(['c:1', 'b:1', 'a:1']);
      for (let index = 0; index < 500; index++) book.reached(`evil${index}:1`, node(`evil${index}`));
      const again = open('boot:1');
      expect(due(again).slice(0, 3)).toEqual(['b:1', 'c:1', 'boot:1']);
      again.dialling('c:1');
      again.lost('c');
      expect(due(again)[0]).toBe('b:1');
    });

    it('stay protected until other peers replace them', () => {
      const book = open();
      for (const name of ['a', 'b', 'c']) book.reached(`${name}:1`, node(name));
      book.protectPeers(['a:1', 'b:1']);
      book.protectPeers([]);
      book.protectPeers(['c:1']);
      expect(due(open())).toEqual(['a:1', 'c:1', 'b:1']);
    });
  });

  describe('on disk', () => {
    it('keeps reached addresses across a restart', async () => {
      const book = open('b:1');
      book.learn('never:1', SENDER);
      book.reached('b:1', node('n1'));
      await clock.advance(1_000);
      book.reached('l:1', node('n2'));
      const again = open('b:1', 'c:1');
      expect(again.known.map(({ address, source, nodeId }) => [address, source, nodeId])).toEqual([
        ['l:1', 'learnt', 'n2'],
        ['b:1', 'bootstrap', 'n1'],
        ['c:1', 'bootstrap', undefined],
      ]);
      expect(again.known[0]!.lastSeenMs).toBe(clock.nowMs());
    });

    it('treats an address that is no longer in the configuration as a learnt one', () => {
      open('b:1').reached('b:1', node('n1'));
      expect(open().known).toMatchObject([{ address: 'b:1', source: 'learnt' }]);
    });

    it('forgets our own address', () => {
      const book = open();
      book.reached('me:1', node('me'));
      book.noteOwn('me:1');
      expect(addresses(open())).toEqual([]);
    });
  });

  describe('a node whose address changes', () => {
    const learnt = (book: PeerBook, nodeId: string): string[] =>
      book.known.flatMap(({ address, nodeId: id }) => (id === nodeId ? address : []));

    it('keeps only its last four reached addresses, on disk too', async () => {
      const book = open('b:1');
      book.reached('b:1', node('n'));
      for (let move = 1; move <= 10; move++) {
        await clock.advance(1_000);
        book.reached(`10.0.0.${move}:1`, node('n'));
        book.lost('n');
      }
      const latest = ['10.0.0.7:1', '10.0.0.8:1', '10.0.0.9:1', '10.0.0.10:1'];
      expect(learnt(book, 'n').toSorted()).toEqual(['b:1', ...latest].toSorted());
      expect(addresses(open()).toSorted()).toEqual(['b:1', ...latest].toSorted());
    });

    it('keeps only its last four advertised addresses', () => {
      const book = open();
      book.reached('10.0.0.1:1', node('n'));
      book.reached('10.0.0.1:2', node('other'));
      for (let move = 2; move <= 10; move++) book.claimed(`10.0.0.${move}:1`, 'n', SENDER);
      expect(learnt(book, 'n')).toEqual(['10.0.0.1:1']);
      expect(addresses(book)).toEqual(['10.0.0.1:1', '10.0.0.1:2', ...[7, 8, 9, 10].map((host) => `10.0.0.${host}:1`)]);
      expect(learnt(book, 'other')).toEqual(['10.0.0.1:2']);
    });

    it('keeps its protected address, however many newer addresses it has', () => {
      const book = open();
      book.reached('10.0.0.1:1', node('n'));
      book.protectPeers(['10.0.0.1:1']);
      for (let move = 2; move <= 20; move++) book.reached(`10.0.0.${move}:1`, node('n'));
      expect(learnt(book, 'n')).toContain('10.0.0.1:1');
    });
  });

  it('a name that resolves to several nodes stays due, but is not listed, passed on or stored', () => {
    const book = open('seed:1');
    book.reached('seed:1', node('n'));
    book.leadsElsewhere('seed:1');
    expect(addresses(book)).toEqual([]);
    expect(due(book, ({ key }) => key === 'n')).toEqual(['seed:1']);
    expect(addresses(open())).toEqual([]);
    book.reached('seed:1', node('m'));
    expect(book.known).toMatchObject([{ address: 'seed:1', source: 'bootstrap', nodeId: 'm' }]);
  });
});
