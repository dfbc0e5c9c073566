// @alone: an attack gets only spare CPU time.
import { once } from 'node:events';
import { connect as connectHttp2, type ClientHttp2Session } from 'node:http2';
import { connect } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { TestAuthority } from '../support/certs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { readMetric, useHonestPair, useHonestPairs } from './support/honest-pair.js';
import { probeWhile } from './support/probe.js';
import { scaled } from '../support/scale.js';
import { getRequest, newHosts, useSockets, type AttackSocket } from './support/sockets.js';

/** Command prefix that applies the file descriptor limit common on many systems. */
const FEW_FILES = ['sh', '-c', 'ulimit -n 1024; exec "$0" "$@"'];
/** How long to wait for idle connections to close. The node closes a connection without a stream after 10 s. */
const IDLE_LIMIT_MS = 60_000;
const CLIENT_HELLO = Buffer.from('16030100ff010000fb0303', 'hex').toString('latin1');

const openMany = (count: number, open: (n: number) => Promise<AttackSocket>): Promise<AttackSocket[]> =>
  Promise.all(Array.from({ length: count }, (_, n) => open(n)));

describe('connections that only occupy slots', () => {
  const pair = useHonestPair({ prefix: FEW_FILES });
  const sockets = useSockets();
  const sessions: ClientHttp2Session[] = [];
  afterEach(() => {
    for (const session of sessions.splice(0)) session.destroy();
  });

  /** Opens `count` HTTP/2 connections from one host without starting a stream. */
  const openSessions = (port: number, count: number, from: string): Promise<unknown> =>
    Promise.all(
      Array.from({ length: count }, async () => {
        const createConnection = () => connect({ host: '127.0.0.1', port, localAddress: from });
        const session = connectHttp2(`http://127.0.0.1:${port}`, { createConnection }).on('error', () => {});
        sessions.push(session);
        await Promise.race([once(session, 'remoteSettings'), once(session, 'close')]).catch(() => {});
      }),
    );

  it('from one host, even localhost, do not exhaust a low descriptor limit, and time out', async () => {
    const honest = pair();
    const { victim } = honest;
    const hold = async (from: string): Promise<void> => {
      await openSessions(victim.p2pPort, scaled(500, 3_000), from);
      await openMany(1_000, (n) =>
        sockets.open({ port: victim.httpPort, from, text: n % 2 === 0 ? '' : 'GET /status HTTP/1.1\r\nHost: x\r\nX-' }),
      );
      await honest.keepsWorking();
    };
    for (const from of ['127.0.0.1', newHosts(1)(0)]) {
      const origin = from === '127.0.0.1' ? from : 'another host';
      (await probeWhile(victim, () => hold(from))).expectHealthy(`idle connections from ${origin}`);
    }
    expect(await readMetric(victim, 'process_open_fds')).toBeLessThan(1_000);
    await waitFor('sessions without a stream end', () => sessions.every(({ destroyed }) => destroyed), IDLE_LIMIT_MS);
    expect(victim.output).not.toMatch(/EMFILE|ENFILE/);
  });

  it('from many hosts leave capacity for localhost and for one more host', async () => {
    const honest = pair();
    const { victim } = honest;
    const host = newHosts(200);
    const attack = async (): Promise<void> => {
      await openMany(1_000, (n) => sockets.open({ port: victim.httpPort, from: host(n), text: getRequest('/status') }));
      await honest.keepsWorking();
    };
    (await probeWhile(victim, attack)).expectHealthy('slots filled by many hosts, probed from 127.0.0.1');
    (await probeWhile(victim, attack, '127.9.9.9')).expectHealthy(
      'slots filled by many hosts, probed from another host',
    );
  });

  it('from one host that keeps reopening them do not lock out other hosts', async () => {
    const honest = pair();
    const { victim } = honest;
    const from = newHosts(1)(0);
    const evicted = () => readMetric(victim, 'minichain_connections_evicted_total', 'rest');
    const before = await evicted();
    const attack = async (): Promise<void> => {
      const over = new AbortController();
      const current: AttackSocket[] = [];
      const renew = async (n: number): Promise<void> => {
        const text = getRequest('/status');
        while (!over.signal.aborted) {
          const client = await sockets.open({ port: victim.httpPort, from, text, reads: true });
          current[n] = client;
          // The node evicts this connection in favour of a newer one from the same host.
          if (!over.signal.aborted) await client.closed();
          client.socket.destroy();
        }
      };
      const renewing = Array.from({ length: 1_000 }, (_, n) => renew(n));
      await honest.keepsWorking();
      over.abort();
      for (const { socket } of current) socket.destroy();
      await Promise.all(renewing);
    };
    (await probeWhile(victim, attack)).expectHealthy('1,000 reopened connections, probed from 127.0.0.1');
    (await probeWhile(victim, attack, '127.9.9.9')).expectHealthy(
      '1,000 reopened connections, probed from another host',
    );
    expect((await evicted()) - before).toBeGreaterThan(50);
  });
});

describe('half-open TLS handshakes', () => {
  const start = useHonestPairs();
  const sockets = useSockets();

  it('time out, and do not lock out peers', async () => {
    const authority = await TestAuthority.create();
    const directory = removableDirectory();
    try {
      const [own, common] = await Promise.all(
        ['victim', 'other'].map((nodeId) => authority.settings(`${directory.path}/${nodeId}`, nodeId)),
      );
      const honest = await start({ own: own!, prefix: FEW_FILES, others: common! });
      const { victim } = honest;
      const host = newHosts(20);
      const clients = await openMany(scaled(300, 1_000), (n) =>
        sockets.open({ port: victim.p2pPort, from: host(n), text: CLIENT_HELLO, reads: true }),
      );
      await honest.confirmsEntries();
      await waitFor('all handshakes have ended', () => clients.every(({ isClosed }) => isClosed), IDLE_LIMIT_MS);
      await honest.other.connectedTo(victim);
    } finally {
      directory.remove();
    }
  });
});
