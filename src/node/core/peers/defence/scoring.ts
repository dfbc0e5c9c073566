import { isIP } from 'node:net';
import { Inject, Injectable } from '@nestjs/common';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK, NODE_CONFIG } from '../../../base/common/injection-keys.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { PeerStore, type BanRow } from '../address-book/peer.store.js';
import { isKeyId, type KeyId } from '../protocol/node-key.js';
import { PENALTIES, type PenaltyCode } from '../protocol/penalty-points.js';
import { LocalHosts } from './local-hosts.js';

export const BAN_SCORE = 100;
/** A score halves in this time, so that only repeated misbehaviour leads to a ban. */
const HALF_LIFE_MS = 10 * 60 * 1000;
/** Limits the scores and the bans, so that an attacker with many addresses cannot exhaust memory. */
const MAX_TRACKED = 10_000;

/** A ban: its subject ("node:<key>" or "host:<address>"), its expiry by the current wall clock, and the broken rule. */
export type Ban = BanRow;

/**
 * Decaying misbehaviour scores, and expiring bans that survive a restart. In memory both use monotonic time, so a jump
 * of the wall clock neither ends nor extends a ban. On disk the expiry is wall-clock time. If a stored ban has more
 * than `banSeconds` left at startup, the clock must have been set back, and the ban is shortened to `banSeconds`.
 */
@Injectable()
export class Scoring {
  /** Scores by subject, least recently penalised first. */
  readonly #scores = new BoundedMap<string, { readonly score: number; readonly atMs: number }>(MAX_TRACKED);
  /** Bans by subject, oldest first. */
  readonly #bans = new BoundedMap<string, Pick<Ban, 'code' | 'nodeId'> & { readonly endsAtMs: number }>(MAX_TRACKED);
  readonly #banMs: number;

  constructor(
    private readonly store: PeerStore,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(NODE_CONFIG) config: NodeConfig,
    private readonly localHosts: LocalHosts,
  ) {
    this.#banMs = config.network.banSeconds * 1000;
    const [wallMs, nowMs] = [clock.nowMs(), clock.monotonicMs()];
    store.deleteExpiredBans(wallMs);
    for (const { subject, untilMs, code, nodeId } of store.loadBans(wallMs)) {
      const latestMs = wallMs + this.#banMs;
      if (untilMs > latestMs) store.saveBan({ subject, untilMs: latestMs, code, nodeId });
      this.#bans.set(subject, { code, nodeId, endsAtMs: nowMs + Math.min(untilMs, latestMs) - wallMs });
    }
  }

  /**
   * Returns the subject to which a penalty applies. This is normally the peer's host, because a peer could escape a ban
   * of its key by generating a new one. For a peer on this machine it is the key, because all nodes of a local cluster
   * share one host. Bitcoin Core also exempts local addresses from bans by host.
   * @param key undefined until the peer has proved it.
   */
  subjectOf(key: KeyId | undefined, remoteHost: string): string | undefined {
    if (!this.localHosts.has(remoteHost)) return `host:${remoteHost}`;
    return key === undefined ? undefined : `node:${key}`;
  }

  /** Adds the penalty for `code`. Returns true if that bans the peer. */
  penalise(key: KeyId | undefined, remoteHost: string, code: PenaltyCode, nodeId?: string): boolean {
    const subject = this.subjectOf(key, remoteHost);
    if (subject === undefined || PENALTIES[code] === 0) return false;
    const nowMs = this.clock.monotonicMs();
    const score = this.#scoreOf(subject) + PENALTIES[code];
    if (score < BAN_SCORE) {
      this.#scores.set(subject, { score, atMs: nowMs });
      return false;
    }
    this.#scores.delete(subject);
    this.#bans.delete(subject);
    for (const [other, { endsAtMs }] of this.#bans) if (endsAtMs <= nowMs) this.#forgetBan(other);
    const evicted = this.#bans.set(subject, { code, nodeId, endsAtMs: nowMs + this.#banMs });
    if (evicted !== undefined) this.store.deleteBan(evicted);
    this.store.saveBan({ subject, untilMs: this.clock.nowMs() + this.#banMs, code, nodeId });
    return true;
  }

  /** Returns the peer's current score, rounded. Scores stay below the ban threshold of 100. */
  score(key: KeyId | undefined, remoteHost: string): number {
    const subject = this.subjectOf(key, remoteHost);
    return subject === undefined ? 0 : Math.round(this.#scoreOf(subject));
  }

  isBanned(key: KeyId | undefined, remoteHost: string): boolean {
    return this.banOf(key, remoteHost) !== undefined;
  }

  banOf(key: KeyId | undefined, remoteHost: string): Ban | undefined {
    const subject = this.subjectOf(key, remoteHost);
    return subject === undefined ? undefined : this.#activeBan(subject);
  }

  /** The active bans, oldest first. */
  get bans(): readonly Ban[] {
    return [...this.#bans].flatMap(([subject]) => this.#activeBan(subject) ?? []);
  }

  /**
   * Returns the subjects that were banned under this node id. An address or a key matches none, so that a peer cannot
   * share another's pardon by naming itself after it.
   */
  subjectsNamed(name: string): readonly string[] {
    if (isIP(name) !== 0 || isKeyId(name)) return [];
    return this.bans.filter(({ nodeId }) => nodeId === name).map(({ subject }) => subject);
  }

  /**
   * Lifts bans and resets the scores.
   * @param names subjects from `bans`, or the keys or hosts in them.
   * @returns the lifted bans.
   */
  pardon(...names: readonly string[]): readonly Ban[] {
    const subjects = names.flatMap((name) => [name, `node:${name}`, `host:${name}`]);
    const lifted = this.bans.filter(({ subject }) => subjects.includes(subject));
    for (const { subject } of lifted) this.#forgetBan(subject);
    for (const subject of subjects) this.#scores.delete(subject);
    return lifted;
  }

  #activeBan(subject: string): Ban | undefined {
    const entry = this.#bans.get(subject);
    if (entry === undefined) return undefined;
    const { endsAtMs, code, nodeId } = entry;
    const leftMs = endsAtMs - this.clock.monotonicMs();
    return leftMs > 0 ? { subject, untilMs: Math.round(this.clock.nowMs() + leftMs), code, nodeId } : undefined;
  }

  #scoreOf(subject: string): number {
    const entry = this.#scores.get(subject);
    if (entry === undefined) return 0;
    return entry.score * 0.5 ** ((this.clock.monotonicMs() - entry.atMs) / HALF_LIFE_MS);
  }

  #forgetBan(subject: string): void {
    this.#bans.delete(subject);
    this.store.deleteBan(subject);
  }
}
