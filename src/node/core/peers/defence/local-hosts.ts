import { Inject, Injectable } from '@nestjs/common';
import { NODE_CONFIG } from '../../../base/common/injection-keys.js';
import { isLoopback } from '../../../base/config/address.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { defaultGateway } from '../../../base/config/own-hosts.js';
import { DIALER, type Dialer } from '../sessions/channel.js';

/** Stands for the default gateway, as it does in systemd. A container sees its host at that address. */
const GATEWAY = '_gateway';

interface Name {
  addresses: readonly string[];
  /** `outdated`: a connection has arrived since the running lookup began. */
  lookup: 'none' | 'running' | 'outdated';
}

/**
 * The hosts that count as this machine: loopback, and those of `network.local_hosts`. Many independent nodes share such
 * a host, so each answers only for itself.
 */
@Injectable()
export class LocalHosts {
  readonly #names: ReadonlyMap<string, Name>;

  constructor(
    @Inject(NODE_CONFIG) { network }: NodeConfig,
    @Inject(DIALER) private readonly dialer: Pick<Dialer, 'resolve'>,
  ) {
    this.#names = new Map(network.localHosts.map((host) => [host, { addresses: [], lookup: 'none' }]));
  }

  has(host: string): boolean {
    return isLoopback(host) || [...this.#names.values()].some(({ addresses }) => addresses.includes(host));
  }

  /** Looks the names up again. Call this for each new connection, because containers change their addresses. */
  refresh(): void {
    for (const [host, name] of this.#names) {
      if (host === GATEWAY) name.addresses = [defaultGateway() ?? []].flat();
      // A lookup blocks a thread until DNS responds, so each name has one at a time.
      else if (name.lookup === 'none') void this.#lookUp(host, name);
      else name.lookup = 'outdated';
    }
  }

  async #lookUp(host: string, name: Name): Promise<void> {
    name.lookup = 'running';
    // The name of a stopped container does not resolve, and another container may get its address.
    name.addresses = (await this.dialer.resolve?.(host).catch(() => [])) ?? [host];
    if (name.lookup === 'running') name.lookup = 'none';
    else await this.#lookUp(host, name);
  }
}
