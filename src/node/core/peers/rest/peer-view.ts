import { Injectable } from '@nestjs/common';
import type { Hash } from '../../../../consensus/codec.js';
import { ChainService } from '../../chain/chain.service.js';
import { viewWork } from '../../chain/rest/block-view.js';
import type { KnownAddress } from '../address-book/book-entry.js';
import { PeerBook } from '../address-book/peer-book.js';
import { CutLinks } from '../connections/cut-links.js';
import { banProblemOf, describeBan } from '../defence/ban-texts.js';
import { Scoring } from '../defence/scoring.js';
import { PeerTable } from '../peer-table.js';
import type { Peer } from '../peer.js';
import { hostOf } from '../protocol/address.js';
import { isKeyId, type KeyId } from '../protocol/node-key.js';
import { PeersMetrics } from '../reports/peers.metrics.js';
import { LimitAdvice } from '../connections/limit-advice.js';
import { SyncScheduler } from '../sync/sync-scheduler.js';
import type { BanningPeer } from './peers-schemas.js';

/** An item of GET /peers: a connected node, a known address, or a refused node. */
export interface PeerView {
  /** The node id, a label that other nodes may share. */
  readonly id: string | null;
  /** The node's verified key, as 64 hex digits. */
  readonly key: KeyId | null;
  /** Empty for a refused node that this node has never seen. */
  readonly address: string;
  readonly connected: boolean;
  readonly refused: boolean;
  /** ISO 8601, or null if the node has never been seen. */
  readonly lastSeen: string | null;
  readonly direction: 'inbound' | 'outbound' | null;
  readonly latencyMs: number | null;
  /** Height, hash and chain work of the tip that the peer claims. */
  readonly height: number | null;
  readonly tip: Hash | null;
  readonly chainWork: string | null;
  readonly score: number;
  /**
   * Why the last dial failed, or the ban that prevents one. For a connected peer, a message saying that the peer is not on the branch that the
   * members made final.
   */
  readonly problem: string | null;
  /** Node id of the peer that first named the address, since this node started. */
  readonly learntFrom?: string | undefined;
}

export interface PeersSummary {
  readonly connected: number;
  readonly known: number;
  /** If no peer is connected, one dialled address and why the dial failed. Otherwise null. */
  readonly problem: string | null;
}

const MAX_DESCRIBED_BANS = 3;
const MAX_DESCRIBED_LIMITS = 3;

const ELSEWHERE = 'it follows a different branch from the members: its node needs their list (members.list)';

@Injectable()
export class PeerViews {
  constructor(
    private readonly chain: ChainService,
    private readonly peers: PeerTable,
    private readonly book: PeerBook,
    private readonly scoring: Scoring,
    private readonly cutLinks: CutLinks,
    private readonly limitAdvice: LimitAdvice,
    sync: SyncScheduler,
    metrics: PeersMetrics,
  ) {
    metrics.observe({
      peers: () => peers.all,
      knownAddresses: () => book.size,
      bannedSubjects: () => scoring.bans.length,
      syncStatus: () => sync.status,
      failedSyncs: () => sync.failedRuns,
    });
  }

  /** Lists all known nodes, connected peers first. Those with a ban come next, because few problems are shown. */
  list(): PeerView[] {
    const { peers, cutLinks, scoring } = this;
    const entries = this.#notConnected().map((entry) => ({ ...entry, ban: banProblemOf(entry, scoring) }));
    const known = entries.toSorted((one, other) => Number(one.ban === undefined) - Number(other.ban === undefined));
    // The lab also refuses nodes that this node has never met. Such a node may be behind an address that is listed.
    const listed = cutLinks.all.filter(({ address, by }) => address !== undefined || by.has('operator'));
    const others = listed.filter(
      ({ name, keys }) =>
        !known.some(({ key, nodeId }) => nodeId === name || (key !== undefined && (key === name || keys.has(key)))),
    );
    const absent = {
      connected: false,
      direction: null,
      latencyMs: null,
      height: null,
      tip: null,
      chainWork: null,
    } as const;
    return [
      ...peers.all.map((peer) => this.#viewOf(peer)),
      ...known.map(({ address, key, nodeId, lastSeenMs, ban, problem = null, learntFrom }) => ({
        id: nodeId ?? null,
        key: key ?? null,
        address,
        ...absent,
        refused: cutLinks.has(nodeId, key),
        lastSeen: lastSeenMs === undefined ? null : new Date(lastSeenMs).toISOString(),
        score: scoring.score(key, hostOf(address)),
        // A refused node is not dialled, so the result of its last dial is outdated.
        problem: ban ?? (cutLinks.has(nodeId, key) ? null : problem),
        learntFrom,
      })),
      ...others.map(({ name, keys, address = '' }) => ({
        id: isKeyId(name) ? null : name,
        key: (isKeyId(name) ? name : [...keys][0]) ?? null,
        address,
        ...absent,
        refused: true,
        lastSeen: null,
        score: scoring.score([...keys][0], hostOf(address)),
        problem: null,
      })),
    ];
  }

  /** Lists the nodes that have banned this node, as far as it knows. */
  bannedBy(): BanningPeer[] {
    return this.#notConnected().flatMap(({ address, nodeId = null, problemKind, problem }) =>
      problemKind === 'banned' && problem !== undefined ? { id: nodeId, address, problem } : [],
    );
  }

  /** Describes a few bans by this node and a few of it, each with the command that lifts it. */
  describeBans(): string[] {
    const own = this.scoring.bans.slice(-MAX_DESCRIBED_BANS).map(describeBan);
    const others = this.bannedBy().slice(0, MAX_DESCRIBED_BANS);
    return [...own, ...others.map(({ address, problem }) => `${address}: ${problem}`)];
  }

  /**
   * Describes the limits for which this node has lately turned others away, and those for which its bootstrap nodes and
   * protected peers turn it away. Other full nodes are normal, and are left to `list`.
   */
  describeLimits(): string[] {
    const { book, cutLinks, limitAdvice } = this;
    const refusing = this.#notConnected().filter(
      ({ address, key, nodeId, problemKind }) =>
        problemKind === 'limit' && book.isReserved(address) && !cutLinks.has(nodeId, key),
    );
    const ofOthers = refusing.slice(0, MAX_DESCRIBED_LIMITS).map(({ address, problem }) => `${address}: ${problem}`);
    return [...limitAdvice.describe(), ...ofOthers];
  }

  /** Counts the known and the connected nodes. If none is connected, also reports why a dial failed. */
  summary(): PeersSummary {
    const all = this.list();
    const connected = this.peers.size;
    const failed = connected > 0 ? undefined : all.find(({ problem }) => problem !== null);
    const problem = failed === undefined ? null : `${failed.address}: ${failed.problem}`;
    return { connected, known: all.length, problem };
  }

  /** Reports whether `list` contains a node with this name (a node id or a key). */
  has(name: string): boolean {
    return this.list().some(({ id, key }) => (isKeyId(name) ? key === name : id === name));
  }

  /** Returns the known addresses that are not already listed for a connected peer or a refused link, one per node. */
  #notConnected(): KnownAddress[] {
    const { book, peers, cutLinks } = this;
    const refused = cutLinks.all.flatMap(({ address }) => address ?? []);
    const shown = new Set([...peers.all.map(({ displayAddress }) => displayAddress), ...refused]);
    const absent = book.known.filter(({ address, key }) => (key === undefined ? !shown.has(address) : !peers.has(key)));
    return [...new Map(absent.map((entry) => [entry.key ?? entry.address, entry])).values()];
  }

  #viewOf(peer: Peer): PeerView {
    return {
      id: peer.nodeId,
      key: peer.key,
      address: peer.displayAddress,
      connected: true,
      refused: false,
      lastSeen: new Date(peer.lastSeenMs).toISOString(),
      direction: peer.direction,
      latencyMs: peer.latencyMs === undefined ? null : Math.round(peer.latencyMs),
      height: peer.tip.length - 1,
      tip: peer.tip.hash,
      chainWork: viewWork(peer.tip.chainWork),
      score: this.scoring.score(peer.key, peer.session.remoteHost),
      problem: this.#isElsewhere(peer) ? ELSEWHERE : null,
      learntFrom: this.book.at(peer.dialled ?? peer.displayAddress)?.learntFrom,
    };
  }

  #isElsewhere(peer: Peer): boolean {
    const { chain } = this;
    const [final, end] = [chain.finalBlock, chain.node(peer.tip.hash)];
    // Rivals of the final block are not stored. A peer with the member list leaves such a branch by itself.
    if (end === undefined) return peer.hasDiverged && peer.followsMostWork;
    return final !== null && !chain.contains(end, final) && !chain.contains(final, end);
  }
}
