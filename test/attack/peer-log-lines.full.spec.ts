// @alone: an attack gets only spare CPU time.
import { randomBytes } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import { waitFor } from '../support/wait.js';
import { useHonestPair, type HonestPair } from './support/honest-pair.js';
import { helloOf } from './support/network.js';
import { frameOf, useRawPeers, type RawPeer } from './support/raw-peer.js';
import { IS_LONG, scaled } from '../support/scale.js';
import { newHosts } from './support/sockets.js';

/** Log lines allowed per minute, kind and host. Lines about sessions starting and ending have the higher limit. */
const LINES = 10;
const SESSION_LINES = 60;
/** Long enough for the log limiter's one-minute period to end. */
const SUMMARY_LIMIT_MS = 100_000;
const TRIES = scaled(12, 1_000);
const MESSAGES = scaled(2_000, 100_000);
/** Each message gives a new reason, because a repeated reason is logged only at debug level. */
const goodbye = (n: number): Buffer => frameOf({ goodbye: { reason: `nobody knows why ${n}` } });

describe('log lines that unknown peers cause on the peer port', () => {
  const pair = useHonestPair();
  const peers = useRawPeers();
  let logged = 0;
  beforeEach(() => {
    logged = pair().victim.output.length;
  });

  /** Runs `act` on many consecutive sessions from each of two new hosts. */
  const repeat = async ({ victim }: HonestPair, act: (peer: RawPeer, n: number) => unknown): Promise<void> => {
    const host = newHosts(2);
    for (const from of [host(0), host(1)]) {
      for (let n = 0; n < TRIES; n++) {
        const peer = peers.dial(victim.p2pPort, from);
        await act(peer, n);
        await peer.closed();
      }
    }
  };

  const linesWith = ({ victim }: HonestPair, pattern: RegExp): readonly string[] =>
    victim.output
      .slice(logged)
      .split('\n')
      .filter((line) => pattern.test(line));

  /**
   * Waits for the summary of suppressed lines. The short run cannot wait a minute;
   * src/node/base/common/logging/log-limiter.spec.ts covers the summary on a virtual clock.
   */
  const expectSummary = async (honest: HonestPair, kind: string): Promise<void> => {
    if (!IS_LONG) return;
    const summary = new RegExp(`Suppressed [0-9,]+ more lines? about ${kind} from 127\\.`);
    await waitFor(
      `the summary of suppressed lines about ${kind}`,
      () => linesWith(honest, summary).length >= 2,
      SUMMARY_LIMIT_MS,
    );
  };

  it('are limited to one per session and ten per host for a Goodbye before Hello', async () => {
    const honest = pair();
    const peer = peers.dial(honest.victim.p2pPort, newHosts(1)(0));
    for (let n = 0; n < MESSAGES && !peer.isClosed; n++) if (!peer.write(goodbye(n))) await peer.drained();
    await peer.closed();
    await expect.poll(() => linesWith(honest, /refused us/)).toHaveLength(1);
    await repeat(honest, (other, n) => void other.write(goodbye(n)));
    await expect.poll(() => linesWith(honest, /refused us/)).toHaveLength(1 + 2 * LINES);
    await expectSummary(honest, 'refusals of this node');
    await honest.confirmsEntries();
  });

  it.each([
    ['another network', LINES, () => ({ genesis_hash: randomBytes(32) })],
    ['another protocol version', LINES, (n: number) => ({ protocol_version: 99 + n })],
    ['an invalid node id', 1, () => ({ node_id: 'a b'.repeat(30_000) })],
  ])('are limited for a Hello with %s, to %d per host', async (_, perHost, change) => {
    const honest = pair();
    const public_key = randomBytes(32);
    const hello = { protocol_version: 1, user_agent: 'x', instance_nonce: '1', nonce: randomBytes(32), public_key };
    await repeat(honest, (peer, n) => peer.send({ hello: { ...hello, ...helloOf('stranger'), ...change(n) } }));
    const lines = linesWith(honest, /not accepted|misbehaved/);
    expect(lines).toHaveLength(2 * perHost);
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThan(2_000);
    await honest.confirmsEntries();
  });

  it('are limited for malformed messages and for requests before Hello', async () => {
    const honest = pair();
    const junk = Buffer.concat([Buffer.of(0, 0, 0, 0, 8), Buffer.alloc(8, 0xff)]);
    await repeat(honest, (peer, n) => (n % 2 === 0 ? void peer.write(junk) : peer.send({ get_peers: {} })));
    expect(linesWith(honest, /misbehaved/)).toHaveLength(2 * LINES);
    await expectSummary(honest, 'misbehaving peers');
    await honest.confirmsEntries();
  });

  it('are limited for sessions that connect, violate a rule and disconnect', async () => {
    const honest = pair();
    const tries = scaled(SESSION_LINES + 5, 5 * SESSION_LINES);
    const from = newHosts(1)(0);
    for (let n = 0; n < tries; n++) {
      const peer = peers.dial(honest.victim.p2pPort, from);
      await peer.greet(helloOf(`visitor-${n}`));
      peer.send({ new_block: { block: { raw: Buffer.alloc(100) } } });
      await peer.closed();
    }
    expect(linesWith(honest, /Connected to peer visitor/).length).toBeLessThanOrEqual(SESSION_LINES);
    expect(linesWith(honest, /Disconnected (from|by) visitor/).length).toBeLessThanOrEqual(SESSION_LINES);
    expect(linesWith(honest, /Peer visitor-\d+ misbehaved/).length).toBeLessThanOrEqual(LINES);
    await honest.confirmsEntries();
  });
});
