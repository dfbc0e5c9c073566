import { once } from 'node:events';
import { connect, type AddressInfo } from 'node:net';
import fastify, { type FastifyInstance, type FastifyReply } from 'fastify';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { callerSignal } from './caller-signal.js';

let server: FastifyInstance;
/**
 * The reply is wrapped in an object because a FastifyReply is thenable. A promise resolved with the bare reply would
 * not settle until the reply is sent.
 */
let begun: PromiseWithResolvers<{ readonly reply: FastifyReply }>;
let answer: PromiseWithResolvers<string>;

beforeEach(async () => {
  begun = Promise.withResolvers();
  answer = Promise.withResolvers();
  server = fastify();
  server.get('/', (_request, reply) => {
    begun.resolve({ reply });
    return answer.promise;
  });
  await server.listen({ port: 0, host: '127.0.0.1' });
});
afterEach(() => server.close());

/** Sends a request and returns the server's pending reply. */
async function sendRequest(): Promise<{ reply: FastifyReply; hangUp: () => void }> {
  const socket = connect((server.server.address() as AddressInfo).port, '127.0.0.1');
  socket.write('GET / HTTP/1.1\r\nHost: node\r\n\r\n');
  return { ...(await begun.promise), hangUp: () => socket.destroy() };
}

it('is aborted when the caller disconnects before the response', async () => {
  const { reply, hangUp } = await sendRequest();
  const signal = callerSignal(reply);
  expect(signal.aborted).toBe(false);
  hangUp();
  await once(signal, 'abort');
  answer.resolve('too late');
  expect(callerSignal(reply).aborted).toBe(true);
});

it('is not aborted after the response has been sent', async () => {
  const { reply, hangUp } = await sendRequest();
  const signal = callerSignal(reply);
  const closed = once(reply.raw, 'close');
  answer.resolve('here');
  await closed;
  expect(signal.aborted).toBe(false);
  hangUp();
});
