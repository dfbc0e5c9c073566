import { formatAddress, isLoopback, isWildcardHost, parseAddress } from '../../../base/config/address.js';

/** Returns the host of "host:port". Text that is not an address is returned unchanged. */
export function hostOf(address: string): string {
  return parseAddress(address)?.host ?? address;
}

/**
 * Returns the full address that a peer advertises, or undefined if it cannot be dialled. A node that listens on all
 * interfaces advertises only ":port", and the host is then taken from its connection.
 */
export function resolveAdvertised(advertised: string, remoteHost: string): string | undefined {
  const portOnly = /^:(\d+)$/.exec(advertised);
  const whole = portOnly === null ? advertised : formatAddress({ host: remoteHost, port: Number(portOnly[1]) });
  return isDialableFrom(whole, remoteHost) ? whole : undefined;
}

/**
 * Reports whether we can dial an address that a peer at `senderHost` sent us. A loopback address from a remote peer
 * does not qualify, because it refers to a different machine for us than for the peer.
 */
export function isDialableFrom(address: string, senderHost: string): boolean {
  const parsed = parseAddress(address);
  return parsed !== undefined && (!isLoopback(parsed.host) || isLoopback(senderHost));
}

/** Returns the address to advertise in our Hello. It contains only the port if the node listens on every interface. */
export function advertise(host: string, port: number): string {
  return isWildcardHost(host) ? `:${port}` : formatAddress({ host, port });
}
