import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { STATUS, serve } from '../../../../test/support/cli-rig.js';
import { linux } from '../../../../test/support/programs.js';
import { loadConfig } from '../../../node/base/config/load-config.js';
import { checkPorts } from './check-ports.js';

const checked = (env: Record<string, string>): Promise<void> =>
  checkPorts([loadConfig({ env: { MINICHAIN_NODE_P2P_PORT: '0', MINICHAIN_NODE_NODE_ID: 'n1', ...env } })], 'node');

it.skipIf(linux.isMissing)(
  `explains a port that another program's outgoing connection is using${linux.note}`,
  async () => {
    const server = createServer();
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
    onTestFinished(() => {
      client.destroy();
      server.close();
    });
    await once(client, 'connect');
    const port = client.localPort!;
    await expect(checked({ MINICHAIN_NODE_HTTP_PORT: String(port) })).rejects.toThrow(
      new RegExp(
        `^port is taken: ${port} \\(REST of n1\\); nothing listens there: a connection .*sport = :${port}.* Try again in a minute, or set a port outside \\d+ to \\d+ as node\\.http_port`,
      ),
    );
  },
);

it('explains how to find the server that is using a port', async () => {
  const server = createServer((socket) => socket.destroy());
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  await expect(checked({ MINICHAIN_NODE_HTTP_PORT: String(port) })).rejects.toThrow(
    `stop the process that listens there (find it with \`lsof -i :${port}\` or \`ss -ltnp\`; use sudo for other users)`,
  );
});

it("names the window to close, and no settings, if a cluster's ports belong to another minichain", async () => {
  const { port } = new URL(await serve({ 'GET /status': () => ({ body: STATUS }) }));
  const env = { MINICHAIN_NODE_P2P_PORT: '0', MINICHAIN_NODE_NODE_ID: 'n1', MINICHAIN_NODE_HTTP_PORT: port };
  await expect(checkPorts([loadConfig({ env })], 'cluster')).rejects.toThrow(
    /^a minichain is running already \(node-1, port \d+\): press Ctrl-C .* close the Learn window .* Then try again$/,
  );
});
