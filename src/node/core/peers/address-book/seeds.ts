import { Inject, Injectable } from '@nestjs/common';
import { isIP } from 'node:net';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK, NODE_CONFIG, RANDOM } from '../../../base/common/injection-keys.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import type { Random } from '../../../base/common/random.js';
import { formatAddress, isLoopback, parseAddress } from '../../../base/config/address.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { hostOf } from '../protocol/address.js';
import { PEERS_LOG } from '../reports/peers-log.js';
import { DIALER, type Dialer } from '../sessions/channel.js';
import { PeerBook } from './peer-book.js';

/** Maximum number of addresses learnt from one lookup. If a name has more, later lookups learn others. */
const MAX_ADDRESSES = 32;
/**
 * If dialling a DNS name connected us to ourselves, the name is dialled again after this time. It may point to a load
 * balancer, which may pick another node next time.
 */
const SELF_RETRY_MS = 60_000;

/**
 * Handles bootstrap DNS names that may resolve to several nodes: a headless service, a DNS seed, or the containers of a
 * scaled service. A name with several addresses is never dialled directly, because the dial might reach ourselves or a
 * dead node. Instead, each time the name is due for a dial, its addresses are added to the peer book, so that nodes
 * added later are found too.
 */
@Injectable()
export class Seeds {
  readonly #names: ReadonlySet<string>;
  readonly #failing = new Set<string>();
  /** The addresses from the last successful lookup of each name. */
  readonly #behind = new Map<string, readonly string[]>();
  readonly #ownUntilMs = new Map<string, number>();
  #isStopped = false;

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    private readonly book: PeerBook,
    @Inject(DIALER) private readonly dialer: Dialer,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
    @Inject(PEERS_LOG) private readonly log: Logger,
  ) {
    this.#names = new Set(dialer.resolve === undefined ? [] : config.network.bootstrapNodes.filter(isName));
  }

  /** Reports whether the address is a bootstrap name, which may resolve to several nodes. */
  has(address: string): boolean {
    return this.#names.has(address);
  }

  /**
   * Reports whether the address is a DNS name that must be resolved before it is dialled. This includes names learnt
   * from peers, so that their lookups can be limited. The limit matters because a lookup cannot be cancelled, and
   * blocks a thread until DNS responds.
   */
  mustLookUp(address: string): boolean {
    return this.dialer.resolve !== undefined && isName(address);
  }

  /**
   * Resolves a name, and learns its addresses if it has several. Returns whether to dial the name itself. Never
   * rejects.
   */
  async lookUp(address: string): Promise<boolean> {
    const found = await this.#addressesOf(address);
    if (this.#isStopped) return false;
    if (!this.has(address)) return found.length > 0;
    if (found.length > 0) this.#behind.set(address, found);
    if (found.length > 1) {
      this.book.leadsElsewhere(address);
      for (const one of this.#sample(found)) {
        if (this.book.learnSeed(one)) this.log.debug({ address: one, from: address }, `Learnt address ${one}`);
      }
      return false;
    }
    return found.length === 1 && this.clock.monotonicMs() >= (this.#ownUntilMs.get(address) ?? -Infinity);
  }

  /** Returns the last known addresses of a bootstrap name. */
  behind(address: string): readonly string[] {
    return this.#behind.get(address) ?? [];
  }

  /** Ignores the results of pending lookups from now on, because the address book is closed. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Records that dialling the name reached this node. */
  ledToSelf(address: string): void {
    this.#ownUntilMs.set(address, this.clock.monotonicMs() + SELF_RETRY_MS);
    this.book.leadsElsewhere(address);
  }

  /** Resolves a name to "ip:port" addresses. Returns none if the lookup fails, which counts as a failed dial. */
  async #addressesOf(address: string): Promise<string[]> {
    const { host, port } = parseAddress(address)!;
    try {
      const hosts = await this.dialer.resolve!(host);
      this.#failing.delete(address);
      const found = hosts.map((ip) => formatAddress({ host: ip, port }));
      return [...new Set(found)].filter((one) => parseAddress(one) !== undefined);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      this.book.noteProblem(address, `this name cannot be found (${code ?? message})`);
      // Log learnt names only at debug level, because peers can send any number of them.
      const level = this.#failing.has(address) || !this.has(address) ? 'debug' : 'info';
      if (this.has(address)) this.#failing.add(address);
      const reason = code ?? message;
      this.log[level]({ address, reason }, `Cannot find ${host} (${reason}), retrying periodically`);
      return [];
    }
  }

  #sample(addresses: readonly string[]): string[] {
    const start = Math.floor(this.random.next() * addresses.length);
    return [...addresses.slice(start), ...addresses.slice(0, start)].slice(0, MAX_ADDRESSES);
  }
}

function isName(address: string): boolean {
  const host = hostOf(address);
  return isIP(host) === 0 && !isLoopback(host);
}
