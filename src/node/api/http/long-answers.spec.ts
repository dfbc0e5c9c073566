import { once } from 'node:events';
import { connect, type AddressInfo, type Socket } from 'node:net';
import fastify, { type FastifyInstance } from 'fastify';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import { waitFor } from '../../../../test/support/wait.js';
import type { Slots } from '../../base/common/limits/client-slots.js';
import { boundLongAnswers, createLongAnswerSlots, type LongAnswer } from './long-answers.js';

/** Larger than the operating system's buffers for a connection. */
const UNREAD = Buffer.alloc(16 * 1024 * 1024);
/** The node does not limit 127.0.0.1, and macOS has no other loopback address, so the sockets report this one. */
const CLIENT = '192.0.2.7';

let server: FastifyInstance;
let clock: VirtualClock;
let slots: Slots<LongAnswer>;
/** The server-side sockets. */
let sockets: Socket[];
let clients: Socket[];

beforeEach(async () => {
  [clock, sockets, clients] = [new VirtualClock(), [], []];
  slots = createLongAnswerSlots(clock);
  server = fastify({ forceCloseConnections: true });
  server.server.on('connection', (socket) => {
    Object.defineProperty(socket, 'remoteAddress', { value: CLIENT });
    sockets.push(socket);
  });
  boundLongAnswers(server, slots, clock);
  server.get('/long', (_request, reply) =>
    reply.headers({ 'Content-Encoding': 'gzip', 'Cache-Control': 'immutable' }).send(UNREAD),
  );
  server.get('/short', () => Buffer.alloc(65_536));
  server.setErrorHandler((error: { status: number; headers: object }, _request, reply) =>
    reply
      .status(error.status)
      .headers({ ...error.headers })
      .send(),
  );
  await server.listen({ port: 0, host: '127.0.0.1' });
});
afterEach(async () => {
  for (const client of clients) client.destroy();
  await server.close();
});

/** Requests a long response and does not read it. */
async function askAndWait(): Promise<Socket> {
  const { port } = server.server.address() as AddressInfo;
  const client = connect(port, '127.0.0.1').on('error', () => {});
  clients.push(client);
  client.write('GET /long HTTP/1.1\r\nHost: x\r\n\r\n');
  await once(client, 'readable');
  return client;
}

describe('long responses', () => {
  it('are limited per client, unlike short responses', async () => {
    for (let n = 0; n < 16; n++) await askAndWait();
    const refused = await askAndWait();
    const head = String(refused.read());
    expect(head).toMatch(/^HTTP\/1.1 503 .*Retry-After: 5/is);
    expect(head).not.toMatch(/Content-Encoding|Cache-Control/i);
    expect([slots.size, slots.refused]).toEqual([16, 1]);
    expect((await server.inject({ url: '/short', remoteAddress: CLIENT })).statusCode).toBe(200);
  });

  it('are evicted for new ones after being unread for two seconds', async () => {
    for (let n = 0; n < 16; n++) await askAndWait();
    await clock.advance(2_000);
    expect(String((await askAndWait()).read(12))).toBe('HTTP/1.1 200');
    expect([slots.size, slots.evicted, slots.refused]).toEqual([16, 1, 0]);
    await waitFor('the first has ended', () => sockets[0]!.destroyed);
  });

  it('are aborted when the client reads nothing for 20 seconds', async () => {
    await askAndWait();
    const [socket] = sockets;
    expect(socket!.timeout).toBe(20_000);
    // Simulate the socket's timer.
    socket!.emit('timeout');
    expect([socket!.destroyed, slots.size, slots.evicted]).toEqual([true, 0, 1]);
  });

  it('release their slots when the client disconnects', async () => {
    const client = await askAndWait();
    client.destroy();
    await waitFor('it is over', () => slots.size === 0);
    expect(slots.evicted).toBe(0);
  });
});
