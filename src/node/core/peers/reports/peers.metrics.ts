import { Inject, Injectable } from '@nestjs/common';
import { Counter, Histogram, type Registry } from 'prom-client';
import { RULES, ruleCodesOf } from '../../../../consensus/rule-error.js';
import { REGISTRY } from '../../../base/common/injection-keys.js';
import { mirrorCounter, mirrorGauge, mirrorGauges } from '../../../base/common/mirror-metrics.js';
import { ChainService } from '../../chain/chain.service.js';
import type { Peer } from '../peer.js';
import type { SyncState } from '../peers.events.js';
import { MESSAGES, type BodyCase, type MessageKind } from '../protocol/messages.js';
import { PENALTIES } from '../protocol/penalty-points.js';
import type { TrafficMeter, UnknownRole } from '../sessions/session.js';

/**
 * How a block was rebuilt: from the mempool alone, by fetching the missing entries, or by fetching all entries after a
 * short id collision. 'failed' means that the peer did not send the requested entries.
 */
const REBUILDS = ['mempool', 'missing', 'all', 'failed'] as const;
export type Rebuild = (typeof REBUILDS)[number];

const MESSAGE_TYPES = [...Object.keys(MESSAGES), 'unknown'];

const UNKNOWN_ROLES: readonly UnknownRole[] = ['notification', 'request', 'answer'];

/** The buckets range from a peer on the same machine to a large block over a slow intercontinental link. */
const PROPAGATION_BUCKETS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** The state that the gauges read at each scrape. */
export interface PeersMetricsSource {
  peers(): readonly Peer[];
  knownAddresses(): number;
  bannedSubjects(): number;
  syncStatus(): { state: SyncState; progress: number; targetHeight: number; blocksPerSecond: number };
  /** Number of failed syncs since the node started. */
  failedSyncs(): number;
}

@Injectable()
export class PeersMetrics implements TrafficMeter {
  readonly #messages: Counter<'type' | 'direction'>;
  readonly #bytes: Counter<'type' | 'direction'>;
  readonly #misbehaviour: Counter<'code'>;
  readonly #bans: Counter;
  readonly #unknown: Counter<'role'>;
  readonly #dropped: Counter<'type'>;
  readonly #evictions: Counter;
  readonly #propagation: Histogram;
  readonly #rebuilds: Counter<'from'>;

  constructor(
    @Inject(REGISTRY) private readonly registry: Registry,
    chain: ChainService,
  ) {
    const registers = [registry];
    this.#messages = new Counter({
      name: 'minichain_peer_messages_total',
      help: 'Messages between nodes by type and direction (sent, received); type unknown is a body from a newer version.',
      labelNames: ['type', 'direction'],
      registers,
    });
    this.#bytes = new Counter({
      name: 'minichain_peer_message_bytes_total',
      help: 'Encoded bytes of messages between nodes by type and direction.',
      labelNames: ['type', 'direction'],
      registers,
    });
    this.#misbehaviour = new Counter({
      name: 'minichain_peer_misbehaviour_total',
      help: 'Rules broken by peers, by rule code.',
      labelNames: ['code'],
      registers,
    });
    this.#bans = new Counter({ name: 'minichain_peer_bans_total', help: 'Bans imposed on peers.', registers });
    this.#unknown = new Counter({
      name: 'minichain_peer_unknown_messages_total',
      help: 'Messages ignored because this version does not know their body, by role (notification, request, answer).',
      labelNames: ['role'],
      registers,
    });
    this.#dropped = new Counter({
      name: 'minichain_peer_messages_dropped_total',
      help: 'Messages from peers ignored because they exceeded the rate limits, by type.',
      labelNames: ['type'],
      registers,
    });
    this.#evictions = new Counter({
      name: 'minichain_peer_evictions_total',
      help: 'Inbound peers evicted to free a slot.',
      registers,
    });
    this.#propagation = new Histogram({
      name: 'minichain_block_propagation_seconds',
      help: 'Time from sending a new block to a peer until the peer confirmed it, measured on the local clock.',
      buckets: PROPAGATION_BUCKETS_SECONDS,
      registers,
    });
    this.#rebuilds = new Counter({
      name: 'minichain_compact_blocks_total',
      help: 'Compact blocks received, by how they were rebuilt: from the mempool, by requesting the missing entries or all entries, or failed.',
      labelNames: ['from'],
      registers,
    });
    // Start every series at zero. Otherwise Prometheus's rate() and increase() would miss the first event of each
    // series.
    for (const type of MESSAGE_TYPES) {
      for (const direction of ['sent', 'received'] as const) this.#count(type, direction, 0, 0);
      this.#dropped.inc({ type }, 0);
    }
    for (const from of REBUILDS) this.#rebuilds.inc({ from }, 0);
    for (const role of UNKNOWN_ROLES) this.#unknown.inc({ role }, 0);
    const wireCodes = Object.keys(PENALTIES).filter((code) => !(code in RULES));
    for (const code of [...ruleCodesOf(chain.params), ...wireCodes]) this.#misbehaviour.inc({ code }, 0);
  }

  sent(kind: BodyCase, bytes: number): void {
    this.#count(kind, 'sent', bytes);
  }

  received(kind: MessageKind, bytes: number): void {
    this.#count(kind, 'received', bytes);
  }

  receivedUnknown(role: UnknownRole): void {
    this.#unknown.inc({ role });
  }

  penalised(code: string, banned: boolean): void {
    this.#misbehaviour.inc({ code });
    if (banned) this.#bans.inc();
  }

  dropped(kind: MessageKind): void {
    this.#dropped.inc({ type: kind });
  }

  evicted(): void {
    this.#evictions.inc();
  }

  /** Records how long a peer took to confirm an announced block as accepted or already known. */
  delivered(tookMs: number): void {
    this.#propagation.observe(tookMs / 1000);
  }

  /** Records the outcome of rebuilding a compact block. */
  rebuilt(from: Rebuild): void {
    this.#rebuilds.inc({ from });
  }

  /** Registers the gauges whose values are read from `source` at each scrape. */
  observe(source: PeersMetricsSource): void {
    const sessions = 'Open sessions by direction.';
    mirrorGauges(this.registry, 'minichain_peers_connected', sessions, ['direction'], () => {
      const peers = source.peers();
      return ['inbound', 'outbound'].map((direction) => [
        { direction },
        peers.filter((peer) => peer.direction === direction).length,
      ]);
    });
    const latency = 'Round trip of the last heartbeat, by peer.';
    mirrorGauges(this.registry, 'minichain_peer_latency_seconds', latency, ['peer'], () =>
      source.peers().map(({ nodeId, latencyMs }) => [{ peer: nodeId }, latencyMs && latencyMs / 1000]),
    );
    const mirror = (name: string, help: string, read: () => number): void =>
      mirrorGauge(this.registry, name, help, read);
    const total = (read: (peer: Peer) => number): number => source.peers().reduce((sum, peer) => sum + read(peer), 0);
    mirror('minichain_peer_requests_pending', 'Requests to peers that await a response.', () =>
      total(({ session }) => session.pendingRequests),
    );
    mirror('minichain_peer_outgoing_bytes', 'Bytes queued until peers read them.', () =>
      total(({ session }) => session.queuedBytes),
    );
    mirror('minichain_peer_seen_items', 'Blocks and entries remembered as known to peers.', () =>
      total(({ known }) => known.size),
    );
    mirror('minichain_peers_known', 'Addresses in the peer book.', () => source.knownAddresses());
    mirror('minichain_peers_banned', 'Nodes and hosts that are banned now.', () => source.bannedSubjects());
    mirror('minichain_sync_active', '1 while headers or blocks are being fetched.', () =>
      source.syncStatus().state === 'idle' ? 0 : 1,
    );
    mirrorCounter(
      this.registry,
      'minichain_syncs_failed_total',
      'Syncs that delivered no block of the better chain that a peer advertised.',
      () => source.failedSyncs(),
    );
    mirror(
      'minichain_sync_progress_ratio',
      'Completed fraction of the current sync, 0 to 1.',
      () => source.syncStatus().progress,
    );
    mirror(
      'minichain_sync_target_height',
      'Target height of the current sync.',
      () => source.syncStatus().targetHeight,
    );
    mirror(
      'minichain_sync_blocks_per_second',
      'Blocks connected per second in the current or last sync.',
      () => source.syncStatus().blocksPerSecond,
    );
  }

  #count(type: string, direction: 'sent' | 'received', bytes: number, messages = 1): void {
    this.#messages.inc({ type, direction }, messages);
    this.#bytes.inc({ type, direction }, bytes);
  }
}
