// @alone: an attack gets only spare CPU time.
import { describe, expect, it } from 'vitest';
import { mineOn, nodeOf } from '../support/chain-builders.js';
import { waitFor } from '../support/wait.js';
import { peakMemoryMiB, readMetric, useHonestPair, type HonestPair } from './support/honest-pair.js';
import { GENESIS_TIP, genesis, helloOf, params } from './support/network.js';
import { probeWhile } from './support/probe.js';
import { frameOf, useRawPeers } from './support/raw-peer.js';
import { scaled } from '../support/scale.js';
import { newHosts } from './support/sockets.js';

const SESSIONS = scaled(4, 20);
const MIB = 1024 * 1024;
/** Entries for a block that is close to the limits on both size and entry count. */
const ENTRIES = Array.from({ length: 9_900 }, (_, n) => `${n} `.padEnd(75, 'x'));
const TOO_NEW_SECONDS = 3 * 3_600;
/** The node's budget for useless inbound bytes. The test allows `slack` times as much, in case the machine is busy. */
const USELESS = { burst: 48 * MIB, perSecond: 24 * MIB, slack: 2 };
const ROUNDS = scaled(2, 5);
/** The sessions share one budget, so with 20 of them, each needs up to two minutes to exceed its limit on repeats. */
const ENOUGH_MS = scaled(60_000, 300_000);

const now = (): number => Math.floor(Date.now() / 1000);

describe('hosts that repeatedly send data that is expensive to validate', () => {
  const pair = useHonestPair();
  const peers = useRawPeers();

  /**
   * Sends each session's frames in a loop, as fast as the node reads them, and reconnects after every disconnect.
   * Returns once the honest nodes have exchanged some blocks and entries and `isEnough` reports true.
   */
  const flood = async (
    honest: HonestPair,
    framesOf: (session: number) => readonly Buffer[],
    isEnough: () => Promise<boolean> = () => Promise.resolve(true),
    sessions = SESSIONS,
  ) => {
    const { victim } = honest;
    const over = new AbortController();
    const host = newHosts(sessions);
    const send = async (n: number): Promise<void> => {
      const frames = framesOf(n);
      while (!over.signal.aborted) {
        const peer = peers.dial(victim.p2pPort, host(n));
        if (await peer.greet(helloOf(`attacker-${n}`))) {
          for (let at = 0; !over.signal.aborted && !peer.isClosed; at++) {
            if (!peer.write(frames[at % frames.length]!)) await peer.drained();
          }
        }
        peer.close();
      }
    };
    const startMs = performance.now();
    const readBytes = (): Promise<number> =>
      readMetric(victim, 'minichain_peer_message_bytes_total', 'direction="received"');
    const before = await readBytes();
    const results = await probeWhile(victim, async () => {
      const sending = Array.from({ length: sessions }, (_, n) => send(n));
      for (let round = 0; round < ROUNDS; round++) await honest.confirmsEntries();
      await honest.keepsWorking();
      await waitFor('the flood has had the expected effect', isEnough, ENOUGH_MS);
      over.abort();
      // Writes that are still pending are dropped when their sessions close.
      const seconds = (performance.now() - startMs) / 1000;
      const bytes = (await readBytes()) - before;
      const rate = `${Math.round(bytes / MIB)} MiB in ${seconds.toFixed(1)} s`;
      const cpu = await readMetric(victim, 'process_cpu_seconds_total');
      console.log(`${rate}, ${cpu.toFixed(1)} s of CPU, peak ${Math.round(peakMemoryMiB(victim))} MiB`);
      expect(bytes).toBeLessThan((USELESS.burst + USELESS.perSecond * seconds) * USELESS.slack);
      peers.closeAll();
      await Promise.all(sending);
    });
    return results;
  };

  const announcing = (raw: Buffer): Buffer => frameOf({ id: 1, new_block: { block: { raw }, tip: GENESIS_TIP } });

  it('cannot stall the node with a known block', async () => {
    const honest = pair();
    const { bytes, hash } = mineOn(genesis, ENTRIES, { params, time: now() });
    const first = peers.dial(honest.victim.p2pPort, '127.0.0.1');
    await first.greet(helloOf('first'));
    first.write(announcing(bytes));
    await waitFor(
      'the block is known',
      async () => (await honest.victim.get<{ tip: string }>('/chain?limit=1')).tip === hash,
    );
    const isPenalised = async (): Promise<boolean> =>
      (await readMetric(honest.victim, 'minichain_peer_misbehaviour_total', 'too-many-messages')) > 0;
    (await flood(honest, () => [announcing(bytes)], isPenalised)).expectHealthy('floods of a known block');
  });

  it('cannot stall the node with a block from the future', async () => {
    const { bytes } = mineOn(genesis, ENTRIES, { params, time: now() + TOO_NEW_SECONDS });
    const results = await flood(pair(), () => [announcing(bytes)]);
    results.expectHealthy('floods of a block from the future');
  });

  it('cannot stall the node with orphans', async () => {
    const parent = nodeOf(mineOn(genesis, [], { params, time: now() }), genesis);
    const orphans = Array.from({ length: 5 }, () => announcing(mineOn(parent, ENTRIES, { params, time: now() }).bytes));
    const results = await flood(pair(), (n) => [...orphans.slice(n % 5), ...orphans.slice(0, n % 5)]);
    results.expectHealthy('floods of orphan blocks');
  });

  it('cannot stall the node with known entries', async () => {
    const honest = pair();
    const { transactions } = mineOn(genesis, ENTRIES.slice(0, 2_000), { params });
    const frame = frameOf({
      new_transactions: { transactions: transactions.slice(1).map(({ bytes: raw }) => ({ raw })) },
    });
    (await flood(honest, () => [frame])).expectHealthy('floods of known entries');
  });

  it('cannot stall the node with bursts of small orphans', async () => {
    const honest = pair();
    for (let round = 0; round < 10; round++) await honest.victim.post('/mine', { blocks: 64 });
    const parent = nodeOf(mineOn(genesis, [], { params, time: now() }), genesis);
    // The orphan pool holds only half of them, so each has been evicted when it comes again.
    const orphans = Array.from({ length: 400 }, () => announcing(mineOn(parent, [], { params, time: now() }).bytes));
    const logged = honest.victim.output.length;
    const isDropped = async (): Promise<boolean> => honest.victim.output.includes('flood of newBlock', logged);
    (await flood(honest, () => [Buffer.concat(orphans)], isDropped, 3)).expectHealthy('bursts of small orphan blocks');
  });
});
