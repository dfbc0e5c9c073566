import { isIPv6 } from 'node:net';
import { Inject, Injectable } from '@nestjs/common';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK, NODE_CONFIG } from '../../../base/common/injection-keys.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import { READABLE_DETAILS } from '../../../base/common/logging/readable-log.js';
import { clientOf } from '../../../base/config/client-address.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { HostRanges } from '../address-book/host-ranges.js';
import { MAX_PER_ADDRESS } from '../grpc-server/grpc-connections.js';
import { TOO_MANY_HANDSHAKES, type LimitReports, type PeerLimit } from '../protocol/peer-limits.js';
import { inboundHostCap, inboundRangeCap } from './slot-limits.js';

/** A node that was turned away dials again every few seconds, so the log repeats a line only after this long. */
const REMIND_MS = 60 * 60_000;
const MAX_REMEMBERED = 1_000;
/** How long the status shows a refusal. This exceeds the longest back-off of a node that keeps dialling. */
const SHOWN_MS = 10 * 60_000;
const MAX_SHOWN = 3;

interface Refusal {
  /** Refusals with the same subject count as repeats. */
  readonly subject: string;
  readonly cause: string;
  /** Lines that fit a terminal, except for a value that must be copied whole. */
  readonly advice: readonly string[];
}

/**
 * Tells the operator, in the log and in the status, which limits have turned nodes away and how to admit them. Anybody
 * can cause such a refusal, so it never counts as a problem of this node, and its texts contain nothing that a peer sent.
 */
@Injectable()
export class LimitAdvice implements LimitReports {
  readonly #loggedAtMs = new BoundedMap<string, number>(MAX_REMEMBERED);
  /** Newest first. */
  #recent: readonly (Refusal & { readonly host: string; readonly atMs: number })[] = [];

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    private readonly ranges: HostRanges,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly lines: LogLimiter,
  ) {}

  report(limit: PeerLimit, host: string): void {
    const atMs = this.clock.monotonicMs();
    const refusal = this.#explain(limit, host);
    const { subject, cause, advice } = refusal;
    const others = this.#recent.filter((other) => other.subject !== subject);
    this.#recent = [{ ...refusal, host, atMs }, ...others].slice(0, MAX_SHOWN);

    if (atMs - (this.#loggedAtMs.get(subject) ?? -Infinity) < REMIND_MS) return;
    this.#loggedAtMs.set(subject, atMs);
    // In a large network, a node whose slots are all taken is normal.
    const level = limit === 'slots' ? 'info' : 'warn';
    const facts = { host, limit, advice: advice.join(' '), [READABLE_DETAILS]: advice };
    this.lines.write({ level, kind: 'refused dials', host }, facts, `Turned away a node at ${host}: ${cause}`);
  }

  /** Describes the latest refusals, newest first. */
  describe(): string[] {
    const nowMs = this.clock.monotonicMs();
    return this.#recent
      .filter(({ atMs }) => nowMs - atMs < SHOWN_MS)
      .map(({ host, atMs, cause, advice }) => {
        const seconds = Math.round((nowMs - atMs) / 1_000);
        return `Turned away a node at ${host}, ${seconds} s ago: ${cause}. ${advice.join(' ')}`;
      });
  }

  #explain(limit: PeerLimit, host: string): Refusal {
    const { maxPeers } = this.config.network;
    if (limit === 'slots') {
      const advice = [`To admit more nodes, raise network.max_peers (now ${maxPeers}) and restart.`];
      return { subject: limit, cause: 'no free slot for inbound sessions', advice };
    }
    if (limit === 'address') {
      const cause = `the limit is ${inboundHostCap(maxPeers)} sessions per address`;
      return { subject: host, cause, advice: this.#howToTrust(host) };
    }
    if (limit === 'range') {
      const range = this.ranges.rangeOf(host) ?? host;
      const cause = `the limit is ${inboundRangeCap(maxPeers)} sessions from ${range}`;
      return { subject: range, cause, advice: this.#howToTrust(host) };
    }
    if (limit === 'handshakes') {
      const advice = ['This limit is fixed. Nodes dial again by themselves.'];
      return { subject: limit, cause: TOO_MANY_HANDSHAKES, advice };
    }
    const advice = [
      `The limit of ${MAX_PER_ADDRESS} per address is fixed, even for a trusted address.`,
      'The limit for all addresses together grows with network.max_peers.',
    ];
    return { subject: limit, cause: 'too many TCP connections', advice };
  }

  /**
   * Gives the whole new value, because a value with only this host would end the trust in the private ranges. The
   * machines behind a router share one IPv4 address, but with IPv6 each has changing addresses in the router's /64.
   */
  #howToTrust(host: string): string[] {
    const range = isIPv6(host) ? `${clientOf(host)}::/64` : `${host}/32`;
    return [
      `If you trust ${range}, add it to network.trusted_ranges.`,
      'A new value replaces the present ranges, so restart with all of them:',
      `MINICHAIN_NETWORK_TRUSTED_RANGES=${[range, ...this.config.network.trustedRanges].join(',')}`,
    ];
  }
}
