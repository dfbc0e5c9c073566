import type { Provider } from '@nestjs/common';
import { BlockList, isIP, isIPv6 } from 'node:net';
import { NODE_CONFIG } from '../../../base/common/injection-keys.js';
import { isLoopback, unmapAddress } from '../../../base/config/address.js';
import { firstGroupsOf } from '../../../base/config/client-address.js';
import type { NodeConfig } from '../../../base/config/node-config.js';

/**
 * Groups hosts by presumed owner. An attacker can get many addresses in one network cheaply, but not in many networks,
 * so each network's share of the address book and of the slots is capped. Trusted ranges have no caps, because all
 * nodes of a private network may be in one range or behind one address.
 */
export class HostRanges {
  readonly #trusted = new BlockList();

  /** @param trusted CIDR ranges from `network.trusted_ranges`. Loopback is always trusted. */
  constructor(trusted: readonly string[]) {
    for (const range of trusted) {
      const [address, bits] = range.split('/') as [string, string];
      this.#trusted.addSubnet(address, Number(bits), familyOf(address));
    }
  }

  /** A host name counts as untrusted until a connection reveals its IP address. */
  isTrusted(host: string): boolean {
    if (isLoopback(host)) return true;
    const address = unmapAddress(host);
    return isIP(address) !== 0 && this.#trusted.check(address, familyOf(address));
  }

  /** Returns the /16 of an IPv4 address, the /32 of an IPv6 address, or undefined for a name. */
  rangeOf(host: string): string | undefined {
    const address = unmapAddress(host);
    if (isIP(address) === 0) return undefined;
    if (!isIPv6(address)) return `${address.split('.').slice(0, 2).join('.')}.0.0/16`;
    return `${firstGroupsOf(address, 2)}::/32`;
  }

  /**
   * Returns the host's range, or the host itself if it is a name. Returns undefined for trusted hosts, which are not
   * counted.
   */
  ownerOf(host: string): string | undefined {
    return this.isTrusted(host) ? undefined : (this.rangeOf(host) ?? host);
  }
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv6(address) ? 'ipv6' : 'ipv4';
}

export const hostRangesProvider: Provider = {
  provide: HostRanges,
  useFactory: ({ network }: NodeConfig) => new HostRanges(network.trustedRanges),
  inject: [NODE_CONFIG],
};
