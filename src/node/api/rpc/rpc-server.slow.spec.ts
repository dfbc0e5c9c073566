import { existsSync, readFileSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { describe, expect, it } from 'vitest';
import { removableDirectory } from '../../../../test/support/removable-directory.js';
import { RpcClient } from '../../../../test/support/rpc-client.js';
import { USER, portOf, useRpcNodes } from '../../../../test/support/rpc-rig.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { waitFor } from '../../../../test/support/wait.js';

const { client, closing } = useRpcNodes();

describe('credentials', () => {
  it('are requested with 401, an empty body and a Basic challenge if they are missing or wrong', async () => {
    const rpc = await client();
    for (const auth of [null, 'alice:', 'alice:wrong', 'bob:se:cret', ':']) {
      const { status, headers, text } = await rpc.post({ method: 'getblockcount' }, { auth });
      expect([auth, status, headers['www-authenticate'], text]).toEqual([auth, 401, 'Basic realm="jsonrpc"', '']);
    }
    const bearer = await rpc.post({ method: 'x' }, { auth: null, headers: { authorization: 'Bearer se:cret' } });
    expect(bearer.status).toBe(401);
    expect(rpc.rest.logged.filter(({ msg }) => String(msg).startsWith('Wrong credentials'))).not.toEqual([]);
    expect(JSON.stringify(rpc.rest.logged)).not.toContain('se:cret');
  });

  it('are in a .cookie file that is created at each start and removed at shutdown, if no user is configured', async () => {
    const directory = removableDirectory();
    const { path } = directory;
    closing.push({ close: () => directory.remove() });
    const cookies: string[] = [];
    for (let n = 0; n < 2; n++) {
      const rest = await startRestApp({ MINICHAIN_RPC_PORT: '0', MINICHAIN_NODE_DATA_DIR: path });
      const cookie = readFileSync(`${path}/.cookie`, 'utf8');
      expect([cookie, statSync(`${path}/.cookie`).mode & 0o777]).toEqual([
        expect.stringMatching(/^__cookie__:[0-9a-f]{64}$/),
        0o600,
      ]);
      expect((await new RpcClient(portOf(rest), cookie).call('getblockcount')).json.result).toBe(0);
      cookies.push(cookie);
      await rest.close();
      expect(existsSync(`${path}/.cookie`)).toBe(false);
    }
    expect(new Set(cookies).size).toBe(2);
  });
});

describe('a node with JSON-RPC', () => {
  it('shuts down promptly despite stalled clients', async () => {
    const rest = await startRestApp(USER);
    const basic = Buffer.from('alice:se:cret').toString('base64');
    for (const text of [
      '',
      'POST / HT',
      `POST / HTTP/1.1\r\nHost: x\r\nAuthorization: Basic ${basic}\r\nContent-Length: 9\r\n\r\n{`,
    ]) {
      const socket = connect(portOf(rest), '127.0.0.1', () => socket.write(text)).on('error', () => {});
      closing.push({ close: () => socket.destroy() });
    }
    const { open } = rest.node.rpc!.connections;
    await waitFor('all are connected', () => open.size === 3 && open.isBusy);
    await rest.close();
    await waitFor('all are closed', () => open.size === 0);
  });
});
