import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { TestAuthority } from '../../../../test/support/certs.js';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../test/support/wait.js';
import type { OpenConnections } from '../../base/common/limits/open-connections.js';
import { urlOf } from '../../base/config/local-url.js';
import { RestServer } from './rest-server.js';

const GET = 'GET /status HTTP/1.1\r\nHost: localhost\r\n\r\n';
const LAST = GET.replace('\r\n\r\n', '\r\nConnection: close\r\n\r\n');
const POST = 'POST /blocks HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 12\r\n\r\n';
/** This machine's share of ten connections. */
const LOCAL_LIMIT = 9;

describe('REST over HTTPS', () => {
  let app: RestApp;
  let open: OpenConnections;
  let ca: string;

  beforeEach(async () => {
    const files = await (await TestAuthority.create()).hostFiles(temporaryDirectory(), ['log.example.org']);
    ca = readFileSync(files.ca, 'utf8');
    app = await startRestApp({
      MINICHAIN_HTTP_TLS_CERT: files.cert,
      MINICHAIN_HTTP_TLS_KEY: files.key,
      MINICHAIN_HTTP_MAX_CONNECTIONS: '10',
    });
    ({ open } = app.node.app.get(RestServer).connections);
  });
  afterEach(() => app.close());

  function send(request: string): TLSSocket {
    const socket = connectTls({ host: '127.0.0.1', port: app.port, ca }).on('error', () => {});
    socket.write(request);
    return socket;
  }
  const connectTcp = (): Socket =>
    connect(app.port, '127.0.0.1')
      .on('error', () => {})
      .resume();

  it('serves requests, and frees their connections', async () => {
    expect(urlOf(app.node.config)).toMatch(/^https:/);
    expect((await text(send(GET + LAST))).match(/HTTP\/1.1 200/g)).toHaveLength(2);
    expect(await text(send('nonsense\r\n\r\n'))).toContain('bad-http');
    await expect(app.get('/status')).rejects.toThrow('fetch failed');
    await waitFor('no connection is open', () => open.size === 0);
  });

  it('accepts the host names in its certificate', async () => {
    expect(await text(send(LAST.replace('localhost', 'log.example.org:8091')))).toContain('200 OK');
    expect(await text(send(LAST.replace('localhost', 'other.example.org')))).toContain('foreign-host');
  });

  it('counts unfinished handshakes, and evicts them before a request in progress', async () => {
    const poster = send(POST);
    await waitFor('the request has begun', () => open.isBusy);
    for (let count = 0; count < 2 * LOCAL_LIMIT; count++) connectTcp();
    await waitFor('the surplus is evicted', () => open.evicted > LOCAL_LIMIT);
    expect(open.size).toBeLessThanOrEqual(LOCAL_LIMIT);
    expect(await text(send(LAST))).toContain('200 OK');
    poster.write('{"data":"x"}');
    expect(await text(poster)).toContain('202 Accepted');
  });

  it('refuses a connection when all others are active', async () => {
    for (let count = 0; count < LOCAL_LIMIT; count++) await once(send(GET.replace('status', 'events')), 'data');
    const surplus = connectTcp();
    await waitFor('the connection is closed', () => surplus.closed);
    expect(open.refused).toBe(1);
  });

  it('closes a connection that pipelines too many requests', async () => {
    const socket = send(GET.repeat(100)).resume();
    await waitFor('the connection is closed', () => socket.closed && open.size === 0);
    expect(await text(send(LAST))).toContain('200 OK');
  });

  it('ends a handshake that trickles in forever', { timeout: 90_000 }, async () => {
    const socket = connectTcp();
    // The header of a handshake record of 16 KiB.
    socket.write(Buffer.from('1603014000', 'hex'));
    await waitFor('the connection is closed', () => {
      socket.write('x');
      return socket.closed;
    });
    expect(open.evicted).toBe(0);
  });

  it('closes unfinished handshakes at shutdown, and lets a request finish', async () => {
    const poster = send(POST);
    const silent = connectTcp();
    await waitFor('both are connected', () => open.isBusy && open.size === 2);
    app.node.app.get(RestServer).connections.refuseRequests();
    await waitFor('the handshake is ended', () => silent.closed);
    poster.write('{"data":"x"}');
    expect(await text(poster)).toContain('202 Accepted');
  });
});
