import { isIPv6 } from 'node:net';
import ipaddr from 'ipaddr.js';
import { unmapAddress } from './address.js';

/**
 * Returns the key under which a connection or request counts against per-client limits. For IPv6 this is the /64
 * prefix, because one host may own that whole range. Returns undefined, meaning the local machine, only for 127.0.0.1
 * and ::1. Ordinary local programs connect from these two addresses. Clients that arrive through a container's published
 * port have another address, so they count as remote.
 */
export function clientOf(address: string): string | undefined {
  const host = unmapAddress(address);
  if (host === '127.0.0.1' || host === '::1') return undefined;
  return isIPv6(host) ? firstGroupsOf(host, 4) : host;
}

/** Returns the first 16-bit groups of an IPv6 address, such as "2001:db8", whichever way the address is spelled. */
export function firstGroupsOf(ipv6: string, count: number): string {
  // ipaddr.js rejects zones such as "br-1a2b".
  const { parts } = ipaddr.IPv6.parse(ipv6.replace(/%.*$/, ''));
  return parts
    .slice(0, count)
    .map((group) => group.toString(16))
    .join(':');
}
