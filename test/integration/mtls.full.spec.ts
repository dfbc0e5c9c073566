import { readFileSync, writeFileSync } from 'node:fs';
import { connect as connectTls } from 'node:tls';
import { Server, ServerCredentials, type ServerDuplexStream } from '@grpc/grpc-js';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { TlsSection } from '../../src/node/base/config/node-config.js';
import { linkHeader } from '../../src/consensus/block-tree.js';
import { createParams } from '../../src/consensus/params.js';
import { PEER_SERVICE_DEFINITION } from '../../src/node/core/peers/grpc/grpc-definition.js';
import { GRPC_OPTIONS } from '../../src/node/core/peers/grpc/grpc-dialer.js';
import { serverCredentials } from '../support/server-credentials.js';
import { createHello } from '../../src/node/core/peers/protocol/hello.js';
import { encodeMessage } from '../../src/node/core/peers/protocol/messages.js';
import { TestAuthority, validFor } from '../support/certs.js';
import { connectGrpcPeer, dialerFor } from '../support/grpc-peer.js';
import { converged, entriesOf, type NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { openSilentPort } from '../support/silent-address.js';
import { identityOf } from '../support/test-identity.js';
import { waitFor } from '../support/wait.js';

const DIFFICULTY = 2;
const COMMON = { BLOCKCHAIN_DIFFICULTY: String(DIFFICULTY), BLOCKCHAIN_AUTO_MINE: 'false', NODE_LOG_LEVEL: 'debug' };
const params = createParams({ network: 'minichain', difficulty: DIFFICULTY });

describe('nodes with mTLS', () => {
  let network: TestAuthority;
  let others: TestAuthority;
  const processes = useNodeProcesses(COMMON);

  beforeAll(async () => {
    [network, others] = await Promise.all([TestAuthority.create(), TestAuthority.create()]);
  });

  /** @param tls the NETWORK_TLS_* settings, or {} for a node without TLS. */
  const createNode = (nodeId: string, tls: Record<string, string>): Promise<NodeProcess> =>
    processes.create(nodeId, tls);
  const certified = async (nodeId: string): Promise<NodeProcess> =>
    createNode(nodeId, await network.settings(`${processes.path}/certs-${nodeId}`, nodeId));

  /** Returns the node's log lines that explain why a peer was rejected. */
  const refusals = (node: NodeProcess): string[] =>
    node.output.split('\n').filter((line) => /Peer at .* not accepted/.test(line));

  it('connect, gossip and mine together, and log no secrets even at debug level', async () => {
    const token = 'correct-horse-battery-staple';
    const nodes: NodeProcess[] = [];
    const keys: string[] = [];
    for (const nodeId of ['node-1', 'node-2', 'node-3']) {
      const tls = await network.settings(`${processes.path}/certs-${nodeId}`, nodeId);
      keys.push(readFileSync(tls['NETWORK_TLS_KEY']!, 'utf8'));
      nodes.push(await createNode(nodeId, { ...tls, ...(nodeId === 'node-1' ? { HTTP_WRITE_TOKEN: token } : {}) }));
    }
    const [first, second, third] = nodes as [NodeProcess, NodeProcess, NodeProcess];
    await Promise.all(nodes.map((node) => node.spawn(nodes.filter((other) => other !== node)).ready()));
    await first.connectedTo(second, third);
    await second.connectedTo(third);

    const post = (authorization: string): Promise<Response> =>
      fetch(`${first.url}/blocks`, { method: 'POST', body: '{"data":"over TLS"}', headers: { authorization } });
    expect((await fetch(`${first.url}/blocks`, { method: 'POST', body: '{"data":"x"}' })).status).toBe(401);
    expect((await post(`Bearer ${token}-`)).status).toBe(401);
    expect((await post(`Bearer ${token}`)).status).toBe(202);
    await waitFor('the entry has reached node-3', async () => {
      const { entries } = await third.get<{ entries: unknown[] }>('/mempool');
      return entries.length > 0;
    });
    await third.post('/mine', {});
    const chain = await converged(nodes, ({ length }) => length === 2);
    expect(entriesOf(chain)).toEqual(['over TLS']);

    const log = nodes.map((node) => node.output).join('');
    expect(log).toContain('DEBUG');
    expect(log).not.toContain(token);
    for (const key of keys) {
      for (const line of key.split('\n')) if (line.length > 20) expect(log).not.toContain(line);
    }
    expect(log).not.toMatch(/PRIVATE KEY|BEGIN /);
  });

  it.each([
    ['no TLS', 'it does not speak TLS', async () => ({})],
    [
      "another authority's certificate",
      "its certificate is not from this network's authority",
      async (certs: string) => {
        const { NETWORK_TLS_CA: _, ...own } = await others.settings(`${certs}/own`, 'rogue');
        const { NETWORK_TLS_CA } = await network.settings(`${certs}/network`, 'rogue');
        // The configuration rejects a certificate from an untrusted authority. The rogue node therefore trusts both
        // authorities, and presents the foreign certificate.
        return { ...own, NETWORK_TLS_CA: both(certs, NETWORK_TLS_CA!) };
      },
    ],
    [
      'an expired certificate',
      'its certificate has expired',
      (certs: string) => network.settings(certs, 'rogue', validFor(-3, -1)),
    ],
  ])('reject a peer with %s, and log the reason in one line', async (_name, reason, tlsOf) => {
    const honest = await certified('honest');
    const rogue = await createNode('rogue', await tlsOf(`${processes.path}/certs-rogue`));
    await honest.spawn().ready();
    await rogue.spawn([honest]).ready();
    await waitFor('the refusal is logged', () => refusals(honest).length > 0);
    expect(refusals(honest)[0]).toContain(reason);
    await waitFor('the rogue has tried again', () => rogue.output.split('Session not opened').length > 2);
    // The refusal is logged once, not once per attempt.
    expect(refusals(honest)).toHaveLength(1);
    expect((await honest.get<{ connected: number }>('/peers')).connected).toBe(0);
    expect((await rogue.get<{ connected: number }>('/peers')).connected).toBe(0);
  });

  function both(certs: string, networkCa: string): string {
    const path = `${certs}/both.crt`;
    writeFileSync(path, readFileSync(networkCa, 'utf8') + others.authority.cert);
    return path;
  }

  it('reject a TLS client without a certificate before it can send any data', async () => {
    const honest = await (await certified('honest')).spawn().ready();
    const errors: string[] = [];
    const socket = connectTls({
      host: '127.0.0.1',
      port: honest.p2pPort,
      ca: network.authority.cert,
      ALPNProtocols: ['h2'],
      checkServerIdentity: () => undefined,
    });
    socket.on('error', (error) => errors.push(error.message)).resume();
    await waitFor('the connection is cut', () => socket.closed);
    expect(errors.join()).toContain('certificate required');
    await waitFor('the refusal is logged', () => refusals(honest).length > 0);
    expect(refusals(honest)[0]).toContain('it presented no certificate');
  });

  it('let a node without TLS explain in its log, /peers and /status why it has no peers', async () => {
    const honest = await (await certified('honest')).spawn().ready();
    const plain = await createNode('plain', {});
    await plain.spawn([honest]).ready();
    const expected =
      "it uses TLS, but this node does not: create a certificate from that network's authority with `minichain certs`";
    await waitFor('the refusal is logged', () => refusals(plain).length > 0);
    expect(refusals(plain)[0]).toContain(`Peer at ${honest.p2pAddress} not accepted: ${expected}`);
    await waitFor('the node has tried again', () => plain.output.split('Session not opened').length > 3);
    // Repeated refusals are logged at debug level.
    expect(refusals(plain).filter((line) => line.includes('WARN'))).toHaveLength(1);
    const { peers } = await plain.get<{ peers: { problem: string }[] }>('/peers');
    expect(peers[0]!.problem).toContain(expected);
    const status = await plain.get<{ peers: { problem: string } }>('/status');
    expect(status.peers.problem).toContain(`${honest.p2pAddress}: ${expected}`);
  });

  it.each(['HTTP', 'HTTPS'])('recognise a REST port with %s that was given as a peer', async (protocol) => {
    const { cert, key } = await others.hostFiles(processes.path);
    const node = await createNode('rest', protocol === 'HTTP' ? {} : { HTTP_TLS_CERT: cert, HTTP_TLS_KEY: key });
    await node.spawn().says('REST http');
    for (const tls of [undefined, await network.section('node-7')]) {
      const reason = await new Promise<string>((closed) => {
        dialerFor(tls)
          .dial(`127.0.0.1:${node.httpPort}`)
          .open({ message: () => {}, drained: () => {}, closed });
      });
      expect.soft(reason).toContain('not the REST port');
    }
  });

  it('point to the firewall if a port is blocked', async () => {
    const silent = await openSilentPort();
    onTestFinished(() => silent.stop());
    const node = (await certified('honest')).spawn([{ p2pAddress: `127.0.0.1:${silent.port}` }]);
    await node.says('No peers yet');
    expect((await node.get<{ peers: { problem: string }[] }>('/peers')).peers[0]!.problem).toContain('firewall');
  });

  it('can be dialled by any host name, and are identified by their node id', async () => {
    const honest = await (await certified('honest')).spawn().ready();
    const tls = await network.section('node-7');
    for (const host of ['127.0.0.1', 'localhost']) {
      const peer = await connectGrpcPeer(`${host}:${honest.p2pPort}`, params, {}, 'node-7', tls);
      expect(peer.session.provenNodeId).toBe('honest');
      await waitFor(
        'the peer is connected',
        async () => (await honest.get<{ connected: number }>('/peers')).connected === 1,
      );
      peer.session.close('done');
      await waitFor(
        'the peer is disconnected',
        async () => (await honest.get<{ connected: number }>('/peers')).connected === 0,
      );
    }
  });

  it('reject a peer whose Hello and certificate name different nodes', async () => {
    const honest = await (await certified('honest')).spawn().ready();
    const tls = await network.section('node-7');
    await expect(connectGrpcPeer(honest.p2pAddress, params, {}, 'node-8', tls)).rejects.toThrow(
      'turned away: says it is node node-8, but its certificate is that of node node-7',
    );
    expect(refusals(honest)).toHaveLength(1);
    expect(refusals(honest)[0]).toContain('says it is node node-8, but its certificate is that of node node-7');
    const peer = await connectGrpcPeer(honest.p2pAddress, params, {}, 'node-7', tls);
    expect(peer.hello.nodeId).toBe('honest');
    peer.session.close('done');
  });

  it("reject a dialled peer with another node's certificate, a foreign certificate, or none", async () => {
    const impostor = await listenAs('node-8', await network.section('node-7'));
    const foreign = await listenAs('node-9', await others.section('node-9'));
    const plain = await listenAs('node-10', undefined);
    const servers = [impostor, foreign, plain];
    const honest = await certified('honest');
    try {
      await honest.spawn(servers).ready();
      const lineOf = (address: string): string | undefined => refusals(honest).find((line) => line.includes(address));
      await waitFor('all refusals are logged', () =>
        servers.every(({ p2pAddress }) => lineOf(p2pAddress) !== undefined),
      );
      expect(lineOf(impostor.p2pAddress)).toContain(
        'says it is node node-8, but its certificate is that of node node-7',
      );
      expect(lineOf(foreign.p2pAddress)).toContain("its certificate is not from this network's authority");
      expect(lineOf(plain.p2pAddress)).toContain('it does not speak TLS');
      expect(foreign.messages() + plain.messages()).toBe(0);
      expect((await honest.get<{ connected: number }>('/peers')).connected).toBe(0);
    } finally {
      for (const server of servers) server.close();
    }
  });
});

interface FakeNode {
  readonly p2pAddress: string;
  /** Returns the number of messages received. */
  messages(): number;
  close(): void;
}

/** Starts a gRPC server that responds to any message with the Hello of `nodeId`. */
async function listenAs(nodeId: string, tls: TlsSection | undefined): Promise<FakeNode> {
  const server = new Server(GRPC_OPTIONS);
  const genesis = linkHeader(params.genesis.hash, params.genesis.header, undefined);
  const hello = createHello(identityOf(nodeId), Buffer.alloc(32), genesis, genesis);
  let messages = 0;
  server.addService(PEER_SERVICE_DEFINITION, {
    connect: (call: ServerDuplexStream<Uint8Array, Uint8Array>) => {
      call.on('error', () => {});
      call.on('data', () => {
        messages += 1;
        call.write(encodeMessage({ id: 0, inReplyTo: 0, body: { $case: 'hello', value: hello } }));
      });
    },
  });
  const port = await new Promise<number>((resolve, reject) => {
    const security = tls === undefined ? ServerCredentials.createInsecure() : serverCredentials(tls);
    server.bindAsync('127.0.0.1:0', security, (error, bound) => (error === null ? resolve(bound) : reject(error)));
  });
  return { p2pAddress: `127.0.0.1:${port}`, messages: () => messages, close: () => server.forceShutdown() };
}
