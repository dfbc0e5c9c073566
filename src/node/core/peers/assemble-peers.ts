import type { Database } from 'better-sqlite3';
import type { ChainService } from '../chain/chain.service.js';
import { nowSeconds, type Clock } from '../../base/common/clock.js';
import type { EventHub } from '../../base/common/event-hub.js';
import type { Faults } from '../../base/common/faults.js';
import { LogLimiter } from '../../base/common/log-limiter.js';
import type { Logger } from '../../base/common/logger.js';
import type { Random } from '../../base/common/random.js';
import { Turns } from '../../base/common/turns.js';
import { VERSION } from '../../../common/version.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { RuleError } from '../../../consensus/rule-error.js';
import type { MempoolService } from '../mempool/mempool.service.js';
import { advertise } from './protocol/address.js';
import { AloneReport } from './health/alone-report.js';
import type { BlockPolicy } from './extension/block-policy.js';
import { BlockAnnouncer } from './block-announcer.js';
import { BlockReceiver, isFresh } from './block-receiver.js';
import { BlockRebuilder } from './compact-blocks/block-rebuild.js';
import { BlockRepair } from './sync/block-repair.js';
import type { ChannelWrapper, Dialer } from './sessions/channel.js';
import { ClockWatch } from './reports/clock-watch.js';
import { CompactBlocks } from './compact-blocks/compact-blocks.js';
import { Connections } from './connections/connections.js';
import { Discovery } from './discovery.js';
import { Majority } from './health/majority.js';
import { EntryGossip } from './entry-relay.js';
import { failureReporter } from './sessions/failure.js';
import { HostRanges } from './address-book/host-ranges.js';
import { messageHandlers } from './message-handlers.js';
import type { WireError } from './protocol/messages.js';
import { openNodeKey, type NodeKey } from './protocol/node-key.js';
import type { Peer } from './peer.js';
import { PeerBook } from './address-book/peer-book.js';
import { PeerViews } from './rest/peer-view.js';
import { PeerStore } from './address-book/peer.store.js';
import type { PeersEventMap } from './peers.events.js';
import type { PeersMetrics } from './reports/peers.metrics.js';
import { Scoring } from './defence/scoring.js';
import { Seeds } from './address-book/seeds.js';
import { Sync } from './sync/sync.js';
import { WakeWatch } from './health/wake-watch.js';
import { FEATURE_NAMES, type Feature } from './protocol/features.js';
import type { PeerExtension } from './extension/peer-extension.js';

export interface PeersAssemblyInit {
  readonly config: NodeConfig;
  readonly database: Database;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly dialer: Dialer;
  readonly wrapChannel: ChannelWrapper | undefined;
  readonly chain: ChainService;
  readonly mempool: MempoolService;
  readonly extension: () => PeerExtension;
  readonly faults: Faults;
  readonly metrics: PeersMetrics;
  readonly events: EventHub<PeersEventMap>;
}

/** The components that PeersService runs and queries. */
export interface PeersParts {
  readonly key: NodeKey;
  readonly store: PeerStore;
  readonly book: PeerBook;
  readonly scoring: Scoring;
  readonly sync: Sync;
  readonly entries: EntryGossip;
  readonly announcer: BlockAnnouncer;
  readonly receiver: BlockReceiver;
  readonly repair: BlockRepair;
  readonly connections: Connections;
  readonly clockWatch: ClockWatch;
  readonly wakeWatch: WakeWatch;
  readonly aloneReport: AloneReport;
  readonly majority: Majority;
  readonly views: PeerViews;
}

/** Creates and connects the components of the peers module. Nothing is dialled or announced until they are started. */
export function assemblePeers(deps: PeersAssemblyInit): PeersParts {
  const { config, database, clock, random, log, dialer, wrapChannel } = deps;
  const { chain, mempool, extension, faults, metrics, events } = deps;
  const { bootstrapNodes, banSeconds, heartbeatSeconds, maxPeers, tls, trustedRanges } = config.network;
  const key = openNodeKey(config.node.dataDir, random, log);
  const store = new PeerStore(database, faults.report);
  const peers = (): readonly Peer[] => connections.peers.all;

  const policy = (): BlockPolicy => extension().blocks;
  const features = (): Feature[] => [...FEATURE_NAMES, ...extension().features];

  const clockWatch = new ClockWatch(log, new LogLimiter(log, clock), peers);
  const tooNew = (peer: Peer, { data }: RuleError): void => {
    const time = Number(data['time']);
    clockWatch.tooNew(peer, time - nowSeconds(clock));
    events.emit('futureBlock', time);
  };
  const blame = (peer: Peer, error: RuleError | WireError): void => {
    if (error instanceof RuleError && error.code === 'time-too-new') tooNew(peer, error);
    else connections.blame(peer, error);
  };

  const failed = failureReporter(blame, log, new LogLimiter(log, clock));

  const ranges = new HostRanges(trustedRanges);
  const book = new PeerBook({ store, clock, random, ranges, bootstrap: bootstrapNodes });
  const advertisedAddress = config.node.advertisedAddress ?? advertise(config.node.p2pHost, config.node.p2pPort);
  book.noteOwn(advertisedAddress);
  const scoring = new Scoring(store, clock, banSeconds);
  const discovery = new Discovery(book, random, log, peers);

  const sync = new Sync(chain, clock, log, {
    peers,
    blame,
    tooNew,
    policy,
    stateChanged: (state) => {
      events.emit('sync', state);
      if (state === 'idle') announcer.announceTip();
    },
    catchingUpChanged: (isCatchingUp) => {
      events.emit('catchingUp', isCatchingUp);
      if (!isCatchingUp) announcer.announceTip();
    },
  });

  const turns = new Turns((task) => void clock.after(0, task));
  const entries: EntryGossip = new EntryGossip({
    ...{ chain, mempool, clock, turns, peers, failed, features },
    policy: () => extension().entries,
    isVerifying: (hash) => receiver.isVerifying(hash),
  });
  const compactBlocks = new CompactBlocks(mempool);
  const receiver = new BlockReceiver({
    ...{ chain, clock, log, turns },
    rebuilder: new BlockRebuilder({ entries, turns }),
    ports: {
      failed,
      policy,
      mayRepeat: (peer, bytes) => connections.mayRepeat(peer, bytes),
      clockAgreed: (peer) => clockWatch.agreed(peer),
      considerSync: (peer) => sync.consider(peer),
      rebuilt: (from) => metrics.rebuilt(from),
    },
  });
  const announcer: BlockAnnouncer = new BlockAnnouncer({
    ...{ chain, clock, log, compactBlocks },
    ports: {
      peers,
      policy,
      clockAgreed: (peer) => clockWatch.agreed(peer),
      refusedAsTooNew: (peer) => clockWatch.refusedAsTooNew(peer),
      delivered: (tookMs) => metrics.delivered(tookMs),
      broadcastTip: () => connections.broadcastTip(),
      isCatchingUp: () => sync.isCatchingUp,
    },
  });
  const repair = new BlockRepair({ chain, clock, log, turns, peers, blame });

  const seeds = new Seeds({ bootstrap: bootstrapNodes, book, dialer, clock, random, log });
  const connections: Connections = new Connections({
    ...{ maxPeers, chain, dialer, wrapChannel, book, ranges, scoring, clock, random, log },
    self: {
      nodeId: config.node.nodeId,
      key,
      instanceNonce: Buffer.from(random.bytes(8)).readBigUInt64LE(),
      advertisedAddress,
      userAgent: `minichain/${VERSION}`,
      get features() {
        return features();
      },
    },
    heartbeatMs: heartbeatSeconds * 1000,
    areCertificatesRequired: tls !== undefined,
    seeds,
    meter: metrics,
    events: {
      handlersFor: (peer) => ({
        ...messageHandlers(peer, { chain, discovery, receiver, entries, compactBlocks }),
        ...extension().handlersFor(peer),
      }),
      alternatives: () => discovery.alternatives(),
      redirected: ({ remoteHost }, message) => discovery.receiveAlternatives(message, remoteHost),
      connected: (peer) => {
        const { nodeId, direction, displayAddress: address } = peer;
        peer.tipChanged = () => events.emit('tip', { nodeId, tip: peer.tip });
        events.emit('connected', { nodeId, direction, address, tip: peer.tip });
        sync.consider(peer);
        extension().connected(peer);
        discovery.introduce(peer).catch((error: unknown) => failed(peer, error));
        entries.connected(peer);
        repair.connected();
      },
      disconnected: ({ nodeId }, reason) => {
        events.emit('disconnected', { nodeId, reason });
        extension().disconnected();
      },
      penalised: (penalty) => events.emit('penalised', penalty),
      sawTip: (peer) => {
        // Two nodes that both get their blocks from a third one exchange only tips.
        if (peer.tip.hash === chain.tip.hash && isFresh(chain.tip, clock)) clockWatch.agreed(peer);
        sync.consider(peer);
      },
    },
  });
  const woke = (): void => {
    connections.recheck();
    sync.restart();
  };
  const wakeWatch = new WakeWatch({ clock, log, woke });
  const views = new PeerViews({ chain, peers: connections.peers, book, scoring, refusals: connections.refusals });
  const hasPeers = (): boolean => connections.peers.size > 0;
  const aloneReport = new AloneReport({ bootstrap: bootstrapNodes, book, clock, log, hasPeers });
  const majority = new Majority({ bootstrap: bootstrapNodes, book, seeds, peers: connections.peers });
  metrics.observe({
    peers,
    knownAddresses: () => book.size,
    bannedSubjects: () => scoring.bans.length,
    syncStatus: () => sync.status,
    failedSyncs: () => sync.failedRuns,
  });
  const parts = { key, store, book, scoring, sync, entries, announcer, receiver, repair, connections };
  return { ...parts, clockWatch, wakeWatch, aloneReport, majority, views };
}
