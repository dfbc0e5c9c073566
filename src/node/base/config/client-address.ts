import { isIPv6 } from 'node:net';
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
  if (!isIPv6(host)) return host;
  const [head = '', tail] = host.replace(/%.*$/, '').split('::');
  const front = head === '' ? [] : head.split(':');
  const back = tail === undefined || tail === '' ? [] : tail.split(':');
  const gap = tail === undefined ? 0 : Math.max(0, 8 - front.length - back.length);
  const groups = [...front, ...Array.from({ length: gap }, () => '0'), ...back];
  return groups.slice(0, 4).join(':');
}
