import { lookup } from 'node:dns/promises';
import { connect, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freePort } from '../../../../../test/support/node-process.js';
import { listenOnHost } from './tcp-listeners.js';

describe('listenOnHost', () => {
  const open: Server[] = [];
  let port: number;

  beforeEach(async () => {
    port = await freePort();
  });
  afterEach(() => {
    for (const server of open.splice(0)) server.close();
  });

  async function listen(host: string, greeting: string): Promise<Server[]> {
    const servers = await listenOnHost(host, port, (socket) => void socket.end(greeting));
    open.push(...servers);
    return servers;
  }

  it('accepts connections on the addresses of a host name', async () => {
    const servers = await listen('localhost', 'hello');
    const resolved = (await lookup('localhost', { all: true })).map(({ address }) => address);
    const bound = servers.map((server) => (server.address() as { address: string }).address);
    expect(bound).toContain('127.0.0.1');
    expect(resolved).toEqual(expect.arrayContaining(bound));
    for (const address of bound) expect(await text(connect(port, address))).toBe('hello');
  });

  it('fails with the cause if the port is taken', async () => {
    await listen('127.0.0.1', 'first');
    await expect(listen('127.0.0.1', 'second')).rejects.toThrow(new RegExp(`EADDRINUSE.*127.0.0.1:${port}`));
  });
});
