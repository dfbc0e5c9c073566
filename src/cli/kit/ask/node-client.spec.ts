import { createServer, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { TestAuthority, validFor } from '../../../../test/support/certs.js';

describe('advice when a node cannot be reached', () => {
  let authority: TestAuthority;
  let server: Server | undefined;
  beforeAll(async () => {
    authority = await TestAuthority.create();
  });
  afterEach(() => void server?.close());

  const listen = async (created: Server): Promise<string> => {
    server = created;
    await new Promise<void>((resolve) => created.listen(0, '127.0.0.1', resolve));
    return `127.0.0.1:${(created.address() as AddressInfo).port}`;
  };
  const https = async (): Promise<string> =>
    listen(
      createHttpsServer(await authority.issue('node-1', validFor(-1, 1)), (_request, response) => response.end('{}')),
    );
  const http = (): Promise<string> => listen(createServer((_request, response) => response.end('{}')));

  it.each([
    [
      'a private certificate',
      async () => `https://${await https()}`,
      /authority that this machine .*: give .* with --ca or in MINICHAIN_CA/,
    ],
    ['http to an HTTPS port', async () => `http://${await https()}`, /connection lost\): try again, or use https:\/\//],
    ['https to an HTTP port', async () => `https://${await http()}`, /\(no HTTPS there\): use http:\/\/ with --url/],
    // The resolver rejects the empty label without asking a name server.
    ['an unknown name', async () => 'http://node..invalid', /\(no such host name\): correct the name in --url/],
  ])('explains %s', async (_what, urlOf, expected) => {
    const { code, err } = await run(['status', '--url', await urlOf()]);
    expect(err).toMatch(expected);
    expect(err).not.toContain('minichain cluster');
    expect(code).toBe(3);
  });

  it('explains a proxy without a node behind it', async () => {
    const address = await listen(
      createServer((_request, response) =>
        response.writeHead(502, { 'content-type': 'text/html' }).end('<h1>Bad Gateway'),
      ),
    );
    const { code, err } = await run(['status', '--url', `http://${address}`]);
    expect(err).toBe(
      "minichain: a proxy responded instead of a node: Bad Gateway (HTTP 502): start the node behind it, or correct the proxy's upstream address\n",
    );
    expect(code).toBe(1);
  });
});
