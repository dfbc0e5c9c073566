import { connect, type AddressInfo, type Socket } from 'node:net';
import fastify, { type FastifyInstance } from 'fastify';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../test/support/virtual-clock.js';
import { waitFor } from '../../../test/support/wait.js';
import type { Places } from '../common/client-places.js';
import { boundLongAnswers, placesForLongAnswers, type LongAnswer } from './long-answers.js';

/** More than systems buffer for a connection. */
const UNREAD = Buffer.alloc(16 * 1024 * 1024);

let server: FastifyInstance;
let clock: VirtualClock;
let places: Places<LongAnswer>;
/** Those of the server. */
let sockets: Socket[];
let clients: Socket[];

beforeEach(async () => {
  [clock, sockets, clients] = [new VirtualClock(), [], []];
  places = placesForLongAnswers(clock);
  server = fastify({ forceCloseConnections: true });
  server.server.on('connection', (socket) => sockets.push(socket));
  boundLongAnswers(server, places, clock);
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

/** Asks for a long answer from another host, and does not read it. */
async function askAndWait(from: string): Promise<Socket> {
  const { port } = server.server.address() as AddressInfo;
  const client = connect({ port, host: '127.0.0.1', localAddress: from }).on('error', () => {});
  clients.push(client);
  client.write('GET /long HTTP/1.1\r\nHost: x\r\n\r\n');
  await new Promise((resolve) => client.once('readable', resolve));
  return client;
}

describe('long answers', () => {
  it('are bounded for each client; short ones are not', async () => {
    for (let n = 0; n < 16; n++) await askAndWait('127.0.0.2');
    const refused = await askAndWait('127.0.0.2');
    const head = String(refused.read());
    expect(head).toMatch(/^HTTP\/1.1 503 .*Retry-After: 5/is);
    expect(head).not.toMatch(/Content-Encoding|Cache-Control/i);
    expect([places.size, places.refused]).toEqual([16, 1]);
    expect((await server.inject({ url: '/short', remoteAddress: '127.0.0.2' })).statusCode).toBe(200);
  });

  it('that nobody has read for two seconds give way to new ones', async () => {
    for (let n = 0; n < 16; n++) await askAndWait('127.0.0.2');
    await clock.advance(2_000);
    expect(String((await askAndWait('127.0.0.2')).read(12))).toBe('HTTP/1.1 200');
    expect([places.size, places.evicted, places.refused]).toEqual([16, 1, 0]);
    await waitFor('the first has ended', () => sockets[0]!.destroyed);
  });

  it('end when their reader takes nothing for 20 seconds', async () => {
    await askAndWait('127.0.0.2');
    const [socket] = sockets;
    expect(socket!.timeout).toBe(20_000);
    // As the system's timer would.
    socket!.emit('timeout');
    expect([socket!.destroyed, places.size, places.evicted]).toEqual([true, 0, 1]);
  });

  it('leave their places with their readers', async () => {
    const client = await askAndWait('127.0.0.2');
    client.destroy();
    await waitFor('it is over', () => places.size === 0);
    expect(places.evicted).toBe(0);
  });
});
