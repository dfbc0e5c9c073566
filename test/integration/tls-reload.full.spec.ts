import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect as connectTcp, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TestAuthority, validFor } from '../support/certs.js';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { waitFor } from '../support/wait.js';

const [ours, theirs] = await Promise.all([TestAuthority.create(), TestAuthority.withIntermediate()]);
const BOTH = ours.authority.cert + theirs.authority.cert;

describe('a running node', () => {
  const processes = useNodeProcesses({ BLOCKCHAIN_DIFFICULTY: '1', NODE_LOG_LEVEL: 'debug' });
  const folderOf = (nodeId: string): string => join(processes.path, `certs-${nodeId}`);
  const trust = (nodeId: string, pem: string): void => writeFileSync(join(folderOf(nodeId), 'ca.crt'), pem);
  const dial = (port: number, options: ConnectionOptions = {}): TLSSocket =>
    connect({ host: '127.0.0.1', port, ca: BOTH, ...options }).on('error', () => {});

  async function create(
    nodeId: string,
    authority: TestAuthority,
    env: Record<string, string> = {},
  ): Promise<NodeProcess> {
    const tls = await authority.settings(folderOf(nodeId), nodeId);
    trust(nodeId, BOTH);
    return processes.create(nodeId, { ...tls, ...env });
  }
  const waitForPeers = (node: NodeProcess, count: number): Promise<boolean> =>
    waitFor(`${count} peers`, async () => (await node.get<{ connected: number }>('/peers')).connected === count);

  it('renews the certificate of REST, and its warnings follow', async () => {
    const { cert, key } = await ours.hostFiles(processes.path, [], validFor(-80, 5.5));
    const node = (await processes.create('hub', { HTTP_TLS_CERT: cert, HTTP_TLS_KEY: key })).spawn();
    const get = (path: string, options?: ConnectionOptions): Promise<string> => {
      const socket = dial(node.httpPort, options);
      socket.write(`GET ${path} HTTP/1.0\r\n\r\n`);
      return text(socket);
    };
    await node.says(`REST https://127.0.0.1:${node.httpPort}`);
    expect(await get('/health/ready')).toMatch(/http.tls.cert: a certificate expires on \S+ in 5 days/);

    writeFileSync(key, 'broken');
    await node.says('is not a private key in PEM form; the previous files stay in force');
    expect(await get('/health/ready')).toMatch(/200 OK.*certificates: http.tls.key/s);

    await ours.hostFiles(processes.path, ['new.example']);
    await node.says('Reloaded the files of http.tls');
    expect(await get('/health/ready', { servername: 'new.example' })).toMatch(/200 OK(?!.*certificates)/s);
    expect(await node.kill()).toBe(0);
  });

  it.each(['inbound', 'outbound'])('ends only the %s sessions of a removed authority, and readmits it', async (way) => {
    // A peer that advertises a port on which no node listens cannot be dialled back.
    const hidden = { NODE_ADVERTISED_ADDRESS: await uselessAddress() };
    const hub = await create('hub', ours, hidden);
    const peers = [await create('friend', ours, hidden), await create('leaver', theirs, hidden)];
    hub.spawn(way === 'outbound' ? peers : []);
    for (const peer of peers) peer.spawn(way === 'inbound' ? [hub] : []);
    await hub.connectedTo(...peers);

    // This renews the certificate, and leaves only our own authority.
    await ours.settings(folderOf('hub'), 'hub');
    await hub.says('Disconnecting leaver');
    await waitForPeers(hub, 1);
    await hub.says("its certificate is not from this network's authority");
    trust('hub', BOTH);
    await hub.connectedTo(...peers);
    expect(hub.output.match(/^.*connected.*$/gim)?.filter((line) => line.includes('friend'))).toHaveLength(1);
  });

  it('lets a removed authority keep no connection, resume no TLS session and finish no handshake', async () => {
    const hub = await (await create('hub', ours)).spawn().ready();
    const options = { ...(await theirs.issue('leaver')), servername: 'hub', ALPNProtocols: ['h2'] };
    /** The gRPC server speaks first on every connection that it accepts. */
    const isServed = (socket: TLSSocket): Promise<boolean> =>
      new Promise((resolve) => void socket.on('data', () => resolve(true)).on('close', () => resolve(false)));
    const early = connectTcp(hub.p2pPort, '127.0.0.1').on('error', () => {});
    const open = dial(hub.p2pPort, options);
    let session: Buffer | undefined;
    open.on('session', (ticket: Buffer) => (session = ticket));
    expect(await isServed(open)).toBe(true);

    // The operator overlooks the company's intermediate authority.
    trust('hub', ours.authority.cert + theirs.intermediate!.cert);
    await hub.says('Reloaded the files of network.tls');
    await waitFor('the connection is closed', () => open.closed);
    // On a very slow machine, the node has already closed `early` as idle.
    expect(!early.destroyed && (await isServed(dial(hub.p2pPort, { ...options, socket: early })))).toBe(false);
    expect(await isServed(dial(hub.p2pPort, { ...options, session }))).toBe(false);
    expect(await isServed(dial(hub.p2pPort, { ...options, ...(await ours.issue('friend')) }))).toBe(true);
  });
});

async function uselessAddress(): Promise<string> {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
