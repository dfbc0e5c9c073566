import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { openChain, silentLog } from '../../test/support/chain-builders.js';
import { freePort } from '../../test/support/free-port.js';
import { connectGrpcPeer } from '../../test/support/grpc-peer.js';
import { temporaryDirectory } from '../../test/support/temp-dir.js';
import { waitFor } from '../../test/support/wait.js';
import { createDataTransaction } from '../consensus/data-transaction.js';
import { logAdditions } from '../log/node/addition.js';
import { systemClock } from './base/common/time/clock.js';
import { Faults } from './base/common/faults.js';
import { paramsOf } from './base/config/consensus-params.js';
import { parseConfig } from './base/config/load-config.js';
import { NODE_KEY_FILE } from './base/storage/data-files.js';
import { createNode, type Node, type NodeOverrides } from './node.js';
import { PeerServer } from './core/peers/grpc-server/peer-server.js';

/** A channel that discards everything. */
const silentChannel = {
  remoteHost: 'nowhere',
  open: () => {},
  pause: () => {},
  resume: () => {},
  send: () => true,
  close: () => {},
};

describe('createNode', () => {
  const nodes: Node[] = [];
  afterEach(async () => {
    for (const node of nodes.splice(0)) await node.close();
  });

  const listen = async (overrides: NodeOverrides, dataDir = ':memory:', more = {}): Promise<Node> => {
    const settings = { NODE_ID: 'a', DATA_DIR: dataDir, HTTP_PORT: '0', P2P_HOST: '127.0.0.1' };
    const p2p = { P2P_PORT: String(await freePort()) };
    const env = Object.entries({ ...settings, ...p2p }).map(([key, value]) => [`MINICHAIN_NODE_${key}`, value]);
    const config = parseConfig({
      env: { ...Object.fromEntries(env), MINICHAIN_NETWORK_BOOTSTRAP_NODES: 'b:1', ...more },
    });
    const quiet = { ...config, blockchain: { ...config.blockchain, autoMine: false, threads: 0 } };
    const node = await createNode(quiet, { logger: silentLog, additions: logAdditions, ...overrides });
    nodes.push(node);
    await node.listen();
    return node;
  };
  const greet = async ({ config }: Node): Promise<string> => {
    const peer = await connectGrpcPeer(`127.0.0.1:${config.node.p2pPort}`, paramsOf(config));
    return peer.hello.nodeId;
  };

  it('uses a custom dialer and still opens a gRPC server', async () => {
    const dialled: string[] = [];
    const dialer = {
      dial: (address: string) => {
        dialled.push(address);
        return silentChannel;
      },
    };
    const node = await listen({ dialer });
    expect(await greet(node)).toBe('a');
    await waitFor('it dials', () => dialled.length > 0);
    expect(dialled).toEqual(['b:1']);
  });

  it('counts a connection with a peer stream as busy, so that it is not closed as idle', async () => {
    const node = await listen({ dialer: { dial: () => silentChannel } });
    const { open } = node.app.get(PeerServer).connections;
    expect(open.isBusy).toBe(false);
    await greet(node);
    expect([open.size, open.isBusy]).toEqual([1, true]);
  });

  it('shows a limit that turns a node away in its status, but not as a problem', async () => {
    const node = await listen({ dialer: { dial: () => silentChannel } }, ':memory:', {
      MINICHAIN_NETWORK_MAX_PEERS: '1',
    });
    const url = await node.app.getUrl();
    const read = async (path: string) => (await (await fetch(url + path)).json()) as Record<string, unknown>;
    await greet(node);
    await waitFor('the slot is taken', () => node.peers.views.summary().connected === 1);
    const [before, readiness] = [await read('/status'), await read('/health/ready')];
    const stranger = connectGrpcPeer(`127.0.0.1:${node.config.node.p2pPort}`, paramsOf(node.config), {}, 'stranger');
    await expect(stranger).rejects.toThrow('no free slot');
    const after = await read('/status');
    expect([before['peerLimits'], after['peerLimits']]).toEqual([undefined, [expect.stringContaining('max_peers')]]);
    expect([after['problems'], after['concerns']]).toEqual([before['problems'], before['concerns']]);
    expect(await read('/health/ready')).toEqual(readiness);
  });

  it('opens the peer port only after the last service has started', async () => {
    const isOpen = (port: number) =>
      new Promise<boolean>((resolve) => {
        const socket = connect(port, '127.0.0.1', () => socket.end(() => resolve(true)));
        socket.once('error', () => resolve(false));
      });
    let wasOpen: boolean | undefined;
    const node = await listen({
      dialer: { dial: () => silentChannel },
      additions: async (config) => {
        class Probe {
          async start() {
            wasOpen = await isOpen(config.node.p2pPort);
          }
        }
        const probe = { module: { module: class ProbeModule {}, providers: [Probe] }, services: [Probe] };
        return [...(await logAdditions(config)), probe];
      },
    });
    expect([wasOpen, await isOpen(node.config.node.p2pPort)]).toEqual([false, true]);
  });

  it.each([
    ['is in use', true, 'DataDirInUseError'],
    ['belongs to another network', false, 'WrongNetworkError'],
  ])('creates no key in a data directory that %s', async (_, isInUse, name) => {
    const dataDir = temporaryDirectory();
    const other = openChain({ dataDir });
    if (isInUse) onTestFinished(() => other.close());
    else other.close();
    await expect(listen({ grpcServer: false }, dataDir)).rejects.toMatchObject({ name });
    expect(existsSync(join(dataDir, NODE_KEY_FILE))).toBe(false);
  });

  it('closes the gRPC port with the node', async () => {
    const node = await listen({ dialer: { dial: () => silentChannel } });
    await greet(node);
    await nodes.pop()!.close();
    await expect(greet(node)).rejects.toThrow('turned away');
  });

  it("reports no fault if it closes while it accepts a peer's entries", async () => {
    const node = await listen({ grpcServer: false, dialer: { dial: () => silentChannel } });
    const faults: Error[] = [];
    node.app.get(Faults).on((fault) => faults.push(fault));
    const entries = Array.from({ length: 40_000 }, (_, n) => createDataTransaction(`entry ${n}`, 0, randomBytes));
    void node.mempool.acceptFromPeer(entries, 'b').catch((error: Error) => faults.push(error));
    await nodes.pop()!.close();
    expect(node.mempool.size).toBeLessThan(entries.length);
    // Tasks run in order, so the remaining work has had its turns after these.
    for (let turn = 0; turn < 10; turn++) await new Promise<void>((resolve) => void systemClock.after(0, resolve));
    expect(faults).toEqual([]);
  });

  it('opens no gRPC server if grpcServer is false', async () => {
    const node = await listen({ grpcServer: false });
    await expect(greet(node)).rejects.toThrow('turned away');
  });
});
