import fastify, { type FastifyInstance } from 'fastify';
import { afterEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import type { Operation } from '../../base/common/http/operation.js';
import { Tokens } from '../tokens/tokens.js';
import { limitRate, refuseOtherOrigins } from './guards.js';
import { refuseUnknownParameters } from './validation.js';
import { AccessGuard } from './access.js';

const READ: Operation = {
  access: 'read',
  repeatableParameters: [],
  queryParameters: [],
  isRateLimited: true,
  isUrgent: false,
  isStream: false,
  isGuarded: false,
};
const WRITE: Operation = { ...READ, access: 'write' };

let server: FastifyInstance;

afterEach(() => server.close());

/** Creates a server with one guard. The HTTP methods of its routes contradict their declared effects. */
function serve(guard: (instance: FastifyInstance) => void): FastifyInstance {
  server = fastify();
  server.setErrorHandler((error: { status: number }, _request, reply) => reply.status(error.status).send());
  guard(server);
  server.get('/write', { config: { operation: WRITE } }, () => 'done');
  server.post('/read', { config: { operation: READ } }, () => 'done');
  server.get('/undeclared', () => 'done');
  return server;
}

async function statuses(headers: Record<string, string> = {}): Promise<Record<string, number>> {
  const seen: Record<string, number> = {};
  for (const [method, url] of [
    ['GET', '/write'],
    ['HEAD', '/write'],
    ['POST', '/read'],
    ['GET', '/undeclared'],
    ['GET', '/nowhere'],
  ] as const) {
    seen[`${method} ${url}`] = (await server.inject({ method, url, headers })).statusCode;
  }
  return seen;
}

function refused(status: number): Record<string, number> {
  return { 'GET /write': status, 'HEAD /write': status, 'POST /read': 200, 'GET /undeclared': status };
}

describe('guards use the declared operation, not the HTTP method:', () => {
  it('the write token is required for writes and for undeclared routes', async () => {
    const tokens = new Tokens({ writeToken: 'token', writeTokensFile: undefined }, () => false);
    serve((instance) => new AccessGuard(tokens, { requireReadToken: false }, new VirtualClock()).protect(instance));
    expect(await statuses()).toEqual({ ...refused(401), 'GET /nowhere': 404 });
    expect(await statuses({ authorization: 'Bearer token' })).toEqual({ ...refused(200), 'GET /nowhere': 404 });
  });

  it.each([
    [{}, 200],
    [{ origin: 'https://node.example', host: 'node.example' }, 200],
    [{ origin: 'https://app.example' }, 200],
    [{ origin: 'https://app.example', 'sec-fetch-site': 'cross-site' }, 200],
    [{ 'sec-fetch-site': 'same-origin' }, 200],
    [{ 'sec-fetch-site': 'none' }, 200],
    [{ 'sec-fetch-site': 'cross-site' }, 403],
    [{ 'sec-fetch-site': 'same-site' }, 403],
    [{ origin: 'https://node.example', host: 'node.example', 'sec-fetch-site': 'cross-site' }, 403],
    [{ origin: 'https://evil.example' }, 403],
    [{ origin: 'https://app.example.evil.example' }, 403],
    [{ origin: 'https://node.example:8443', host: 'node.example' }, 403],
    [{ origin: 'null', host: 'node.example' }, 403],
    [{ origin: 'null', host: '' }, 403],
    [{ origin: '', host: 'node.example' }, 403],
  ])('a write with %j is answered with %i', async (headers, status) => {
    serve((instance) => refuseOtherOrigins(instance, (origin) => origin === 'https://app.example'));
    expect(await statuses(headers as Record<string, string>)).toEqual({ ...refused(status), 'GET /nowhere': 404 });
  });

  it('query parameters are rejected on routes that declare none', async () => {
    serve(refuseUnknownParameters);
    const ask = async (method: 'GET' | 'POST', url: string) => (await server.inject({ method, url })).statusCode;
    expect([await ask('POST', '/read?a'), await ask('GET', '/write?a=1'), await ask('GET', '/undeclared?a')]).toEqual([
      400, 400, 400,
    ]);
    expect([await ask('POST', '/read?'), await ask('GET', '/nowhere?a=1')]).toEqual([200, 404]);
  });

  it('the rate limit applies to every route that is not exempt', async () => {
    serve((instance) => {
      limitRate(instance, 1, new VirtualClock());
      instance.get('/free', { config: { operation: { ...READ, isRateLimited: false } } }, () => 'done');
    });
    const ask = async (url: string, remoteAddress: string) => (await server.inject({ url, remoteAddress })).statusCode;
    expect([await ask('/free', '10.0.0.1'), await ask('/free', '10.0.0.1')]).toEqual([200, 200]);
    expect([await ask('/undeclared', '10.0.0.1'), await ask('/undeclared', '10.0.0.1')]).toEqual([200, 429]);
    expect([await ask('/nowhere', '10.0.0.2'), await ask('/nowhere', '10.0.0.2')]).toEqual([404, 429]);
  });
});
