import { Faults } from '../../src/node/base/common/faults.js';
import { CLOCK, DATABASE, LOGGER, NODE_CONFIG, RANDOM, REGISTRY } from '../../src/node/base/common/injection-keys.js';
import { ChainService } from '../../src/node/core/chain/chain.service.js';
import { MempoolService } from '../../src/node/core/mempool/mempool.service.js';
import type { Logger } from '../../src/node/base/common/logging/logger.js';
import type { NodeConfig } from '../../src/node/base/config/node-config.js';
import { defaultOutbound } from '../../src/node/base/config/outbound-limit.js';
import { PRIVATE_RANGES } from '../../src/node/base/config/schema.js';
import type { ConsensusParams } from '../../src/consensus/params.js';
import type { MempoolLimits } from '../../src/node/core/mempool/intake/capacity.js';
import { NO_EXTENSION, type PeerExtension } from '../../src/node/core/peers/extension/peer-extension.js';
import { PeersModule } from '../../src/node/core/peers/peers.module.js';
import { DIALER } from '../../src/node/core/peers/sessions/channel.js';
import { PeersService } from '../../src/node/core/peers/peers.service.js';
import { openChain, silentLog, type TestChain } from './chain-builders.js';
import type { MemoryNetwork } from '../../src/playground/simulation/memory-network.js';
import { ScriptedPeer, serving, type HelloChange } from './scripted-peer.js';
import { Wiring } from './wiring.js';

export interface HostOptions {
  /** Bootstrap addresses, as "host:port". */
  readonly bootstrap?: readonly string[];
  readonly maxPeers?: number;
  readonly maxOutbound?: number;
  readonly heartbeatSeconds?: number;
  readonly dataDir?: string;
  /** Defaults to the host's name. */
  readonly nodeId?: string;
  /**
   * The address that the host advertises. Defaults to its real address. Use ":9000" for a node that listens on all
   * interfaces.
   */
  readonly advertised?: string;
  readonly log?: Logger;
  /** Defaults to the private ranges, as in the configuration. */
  readonly trustedRanges?: readonly string[];
  /** Whether the host requires a certificate from its peers, as with mTLS. */
  readonly isCertified?: boolean;
  /** Consensus parameters, to put the host on a different network from the others. */
  readonly params?: ConsensusParams;
  readonly limits?: MempoolLimits;
  /** Overrides parts of the extension of a node without members. */
  readonly extension?: Partial<PeerExtension>;
}

/** Chain, mempool and peers of one node on a memory network, without Nest and without a miner. */
export interface PeersHost extends TestChain {
  readonly name: string;
  readonly address: string;
  readonly peers: PeersService;
  /** Returns the ids of the connected peers. */
  connected(): string[];
}

export function openHost(net: MemoryNetwork, name: string, options: HostOptions = {}): PeersHost {
  const { bootstrap = [], maxPeers = 32, heartbeatSeconds = 5, dataDir = ':memory:', log = silentLog } = options;
  const { trustedRanges = PRIVATE_RANGES, params, limits } = options;
  const address = `${name}:9000`;
  const test = openChain({ clock: net.clock, dataDir, ...(params && { params }), ...(limits && { limits }) });
  const config = {
    node: {
      nodeId: options.nodeId ?? name,
      advertisedAddress: options.advertised ?? address,
      p2pHost: name,
      p2pPort: 9000,
      dataDir,
    },
    network: {
      bootstrapNodes: bootstrap,
      maxPeers,
      maxOutbound: options.maxOutbound ?? defaultOutbound(maxPeers, false),
      heartbeatSeconds,
      banSeconds: 3_600,
      trustedRanges,
      localHosts: [] as readonly string[],
      ...(options.isCertified === true ? { tls: {} } : {}),
    },
  } as NodeConfig;
  const peers = new Wiring(
    [PeersModule],
    [
      [NODE_CONFIG, config],
      [DATABASE, test.database],
      [CLOCK, net.clock],
      [RANDOM, net.random.fork()],
      [LOGGER, log],
      [REGISTRY, test.registry],
      [DIALER, net.dialerOf(name)],
      [ChainService, test.chain],
      [MempoolService, test.mempool],
      [Faults, test.faults],
    ],
  ).get(PeersService);
  const unlisten = net.listen(address, (channel) => peers.acceptInbound(channel));
  peers.useExtension(() => ({ ...NO_EXTENSION, ...options.extension }));
  peers.start();
  return {
    ...test,
    name,
    address,
    peers,
    connected: () =>
      peers.views
        .list()
        .flatMap((peer) => (peer.connected && peer.id !== null ? peer.id : []))
        .sort(),
    close: () => {
      unlisten();
      peers.stop();
      test.close();
    },
  };
}

/**
 * Connects a scripted peer to the host and completes the handshake. The peer behaves honestly unless `handlers`
 * override that.
 */
export async function greet(
  net: MemoryNetwork,
  host: PeersHost,
  name: string,
  handlers: ScriptedPeer['handlers'] = {},
  hello: HelloChange = {},
): Promise<ScriptedPeer> {
  const peer = new ScriptedPeer(net, name, { ...serving(host.chain), ...handlers });
  peer.dial(host.address);
  peer.sayHello(host.chain.genesis, host.chain.genesis, hello);
  const isAdmitted = (): boolean =>
    host.peers.views.list().some(({ key, connected }) => connected && key === peer.key.id) && peer.count('proof') > 0;
  await waitUntil(net, isAdmitted, `${name} is greeted`);
  return peer;
}

/** Advances virtual time until `isDone` returns true. */
export async function waitUntil(
  net: MemoryNetwork,
  isDone: () => boolean,
  what = 'the condition',
  limitMs = 60_000,
): Promise<void> {
  await net.clock.until(what, isDone, limitMs);
}
