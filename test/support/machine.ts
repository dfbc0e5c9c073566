import type { NetworkInterfaceInfo } from 'node:os';
import type { Machine } from '../../src/cli/kit/open/reachability.js';

/** Returns a machine with loopback and these addresses, keyed by interface. */
export function machineWith(
  addresses: Readonly<Record<string, readonly string[]>>,
  rest: Partial<Machine> = {},
): Machine {
  const entries = Object.entries({ lo: ['127.0.0.1', '::1'], ...addresses });
  const interfaces = Object.fromEntries(entries.map(([name, all]) => [name, all.map((each) => infoOf(each, name))]));
  return { interfaces, route: undefined, enclosure: undefined, ...rest };
}

function infoOf(address: string, name: string): NetworkInterfaceInfo {
  const rest = { address, netmask: '', mac: '', internal: name === 'lo', cidr: null };
  return address.includes(':') ? { family: 'IPv6', scopeid: 0, ...rest } : { family: 'IPv4', ...rest };
}
