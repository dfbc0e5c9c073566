import { beforeEach, describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { PeerBudgets, costOf } from './budget.js';

const MIB = 1024 * 1024;
/** The limits promised in docs/security.md. They are repeated here so that a change to the budgets fails a test. */
const SESSION = { perSecond: 16 * MIB, burst: 16 * MIB };
const HOST = { perSecond: 16 * MIB, burst: 32 * MIB };
const ALL = { perSecond: 24 * MIB, burst: 48 * MIB };

describe('PeerBudgets', () => {
  let clock: VirtualClock;
  let budgets: PeerBudgets;
  beforeEach(() => {
    clock = new VirtualClock();
    budgets = new PeerBudgets(clock);
  });

  const enter = (remoteHost: string) => {
    const session = {
      remoteHost,
      isClosed: false,
      queuedBytes: 0,
      holds: 0,
      hold() {
        this.holds += 1;
      },
      release() {
        this.holds -= 1;
      },
    };
    const peer = { session, budget: budgets.open(session), served: 0, late: 0, ask };
    async function ask(bytes: number): Promise<void> {
      const make = () => ({ answer: 'served', bytes });
      if ((await peer.budget.answer(make, () => 'late')) === 'served') peer.served += 1;
      else peer.late += 1;
    }
    return peer;
  };

  describe('for incoming messages', () => {
    it('never pause a peer whose messages are useful, however many it sends', () => {
      const { session, budget } = enter('10.0.0.1');
      for (let block = 0; block < 1_000; block++) {
        budget.received(MIB);
        budget.charge(costOf(0, 10_000));
        expect(session.holds).toBe(0);
        budget.refund(costOf(MIB, 10_000));
      }
    });

    it('allow ten full blocks a second that another peer sent first', async () => {
      const { session, budget } = enter('10.0.0.1');
      for (let block = 0; block < 600; block++) {
        budget.received(MIB);
        expect(session.holds).toBe(0);
        await clock.advance(100);
      }
    });

    it('allow 4,000 already known entries a second', async () => {
      const { session, budget } = enter('10.0.0.1');
      for (let batch = 0; batch < 3_000; batch++) {
        budget.received(80 * 200);
        budget.charge(costOf(0, 80));
        expect(session.holds).toBe(0);
        await clock.advance(20);
      }
    });

    it('stop reading from a peer that sends too much useless data, until its debt is repaid', async () => {
      const { session, budget } = enter('10.0.0.1');
      budget.received(SESSION.burst + 8 * MIB);
      expect(session.holds).toBe(1);
      await clock.advance(400);
      expect(session.holds).toBe(1);
      await clock.advance(200);
      expect(session.holds).toBe(0);
      await clock.advance(1_000);
      expect(clock.pendingTimers).toBe(0);
    });

    it.each([
      ['on one remote machine', () => '10.0.0.1', HOST],
      ['on the local machine', () => '127.0.0.1', ALL],
      ['on many hosts', (n: number) => `127.0.0.${n + 2}`, ALL],
    ])('limit the total that peers %s send, and leave an honest peer its share', async (_, hostOf, rate) => {
      const flooders = Array.from({ length: 20 }, (__, n) => enter(hostOf(n)));
      const honest = enter('10.9.9.9');
      let bytes = 0;
      let waitedMs = 0;
      for (let ms = 0; ms < 20_000; ms += 10) {
        for (const { session, budget } of flooders) {
          if (session.holds > 0) continue;
          budget.received(MIB);
          bytes += MIB;
        }
        if (ms % 1_000 === 0) honest.budget.received(MIB);
        if (honest.session.holds > 0) waitedMs += 10;
        await clock.advance(10);
      }
      // Each flooder may exceed its share by one message before it is paused.
      expect(bytes).toBeLessThan(rate.burst + 20 * rate.perSecond + 20 * 2 * MIB);
      expect(bytes).toBeGreaterThan(10 * rate.perSecond);
      expect(waitedMs).toBeLessThan(20_000 * 0.6);
    });

    it('forget peers that disconnect, even while they are paused', async () => {
      const { session, budget } = enter('10.0.0.1');
      budget.received(100 * MIB);
      session.isClosed = true;
      budgets.close(budget);
      await clock.advance(60_000);
      expect(session.holds).toBe(0);
      expect(clock.pendingTimers).toBe(0);
      const again = enter('10.0.0.1');
      again.budget.received(MIB);
      expect(again.session.holds).toBe(0);
    });
  });

  describe('for requests', () => {
    it('answer a request immediately under light load', async () => {
      const peer = enter('10.0.0.1');
      await peer.ask(2 * MIB);
      expect(peer.served).toBe(1);
      await clock.advance(20);
      expect(clock.pendingTimers).toBe(0);
    });

    it.each([
      ['slow', 25, 1],
      ['large', 0, MIB],
    ])('pause after a %s response', async (_, ms, bytes) => {
      const now = clock.monotonicMs.bind(clock);
      const make = () => ({ answer: vi.spyOn(clock, 'monotonicMs').mockImplementation(() => now() + ms), bytes });
      await enter('10.0.0.1').budget.answer(make, () => undefined);
      const next = enter('10.0.0.2');
      void next.ask(1);
      await clock.advance(19);
      expect(next.served).toBe(0);
      await clock.advance(1);
      expect(next.served).toBe(1);
    });

    it('serve a new peer although older peers repay their debts during the pauses', async () => {
      const older = [enter('10.0.0.1'), enter('10.0.0.2')];
      const newer = enter('10.0.0.3');
      const keepAsking = async (peer: typeof newer): Promise<void> => {
        while (peer.served < 200) await peer.ask(0.4 * MIB);
      };
      for (const peer of [...older, ...older]) void keepAsking(peer);
      await clock.advance(100);
      void newer.ask(1);
      await clock.advance(200);
      expect(newer.served).toBe(1);
    });

    it('generate one response per event-loop iteration, even if several requests arrive together', async () => {
      const made: number[] = [];
      for (const [n, host] of ['10.0.0.1', '10.0.0.2', '10.0.0.1'].entries()) {
        const make = () => ({ answer: made.push(n), bytes: 1 });
        void enter(host).budget.answer(make, () => undefined);
      }
      expect(made).toEqual([0]);
      await clock.advance(0);
      expect(made).toHaveLength(3);
    });

    it.each([
      ['one peer', ['127.0.0.1'], SESSION],
      ['the peers of another machine', ['10.0.0.1', '10.0.0.1', '10.0.0.1'], HOST],
      ['all peers together', Array.from({ length: 8 }, (_, n) => `127.0.0.${n + 2}`), ALL],
    ])('serve %s evenly at the configured rate, without any request expiring', async (_, hosts, rate) => {
      const peers = hosts.map((host) => enter(host));
      for (const peer of peers) {
        const again = (): Promise<void> => peer.ask(MIB).then(again);
        for (let request = 0; request < 2; request++) void again();
      }
      await clock.advance(20_000);
      const counts = peers.map(({ served }) => served);
      const bytes = counts.reduce((sum, count) => sum + count, 0) * MIB;
      expect(bytes).toBeGreaterThan(0.9 * 20 * rate.perSecond);
      expect(bytes).toBeLessThan(20 * rate.perSecond + rate.burst + 8 * MIB);
      expect(Math.min(...counts)).toBeGreaterThan(0.8 * Math.max(...counts));
      expect(peers.map(({ late }) => late)).toEqual(peers.map(() => 0));
    });

    it.each([0, 1.5 * MIB])(
      'charge a response of %d bytes by its time or its size, whichever costs more',
      async (bytes) => {
        const { budget } = enter('10.0.0.1');
        let served = 0;
        const make = () => {
          served += 1;
          clock.work(50);
          return { answer: 'slow', bytes };
        };
        const again = (): Promise<void> => budget.answer(make, () => undefined).then(again);
        void again();
        await clock.advance(20_000);
        expect(served).toBeGreaterThan(200);
        expect(served).toBeLessThan(450);
      },
    );

    it("answer a new peer's small request before any other peer gets two responses", async () => {
      const greedy = Array.from({ length: 8 }, (_, n) => enter(`127.0.0.${n + 2}`));
      for (const peer of greedy) {
        const again = (): Promise<void> => peer.ask(2 * MIB).then(again);
        for (let request = 0; request < 7; request++) void again();
      }
      await clock.advance(3_000);
      const newcomer = enter('10.0.0.1');
      const oneAnswerEachMs = ((greedy.length + 1) * 2 * MIB * 1000) / ALL.perSecond;
      for (let request = 1; request <= 20; request++) {
        void newcomer.ask(100_000);
        await clock.advance(oneAnswerEachMs);
        expect(newcomer.served).toBe(request);
      }
    });

    it('stop reading from a peer with eight queued requests, and expire each request after four seconds', async () => {
      const stuck = enter('10.0.0.1');
      stuck.session.queuedBytes = 5 * MIB;
      for (let request = 0; request < 7; request++) void stuck.ask(MIB);
      expect(stuck.session.holds).toBe(0);
      void stuck.ask(MIB);
      expect(stuck.session.holds).toBe(1);
      await clock.advance(3_900);
      expect(stuck.late).toBe(0);
      await clock.advance(200);
      expect([stuck.served, stuck.late, stuck.session.holds]).toEqual([0, 8, 0]);
      expect(clock.pendingTimers).toBe(0);
    });

    it('pass an error to the caller and continue', async () => {
      const peer = enter('10.0.0.1');
      const broken = peer.budget.answer(
        () => {
          throw new Error('disk gone');
        },
        () => undefined,
      );
      await expect(broken).rejects.toThrow('disk gone');
      void peer.ask(1);
      await clock.advance(0);
      expect(peer.served).toBe(1);
    });

    it('expire the requests of a peer that disconnected', async () => {
      const peer = enter('10.0.0.1');
      peer.session.queuedBytes = 5 * MIB;
      void peer.ask(MIB);
      budgets.close(peer.budget);
      await clock.advance(100);
      expect(peer.late).toBe(1);
      expect(clock.pendingTimers).toBe(0);
    });
  });
});
