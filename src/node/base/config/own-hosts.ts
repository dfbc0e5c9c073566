import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import os from 'node:os';
import { canonicalIPv6, isLoopback, isWildcardHost, unmapAddress } from './address.js';

export interface OwnNetwork {
  /** Empty if the system does not permit listing them, as on Android. */
  readonly interfaces: ReturnType<typeof os.networkInterfaces>;
  /** The interface of the default route, if it is known. */
  readonly route: string | undefined;
}

export interface OwnHost {
  readonly host: string;
  /** Name of the network interface, such as "eth0" or "Wi-Fi". */
  readonly name: string;
}

/**
 * Interfaces of containers, virtual machines and tunnels. Their addresses work, but are rarely the ones that users
 * want.
 */
const VIRTUAL =
  /^(br-|bridge|cali|cni|docker|flannel|lxc|lxd|podman|tailscale|tap|tun|utun|vboxnet|veth|virbr|vmnet|wg|zt)|VirtualBox|VMware|Hyper-V|WSL|Tailscale/i;
/** A link-local IPv6 address is unusable as printed, because other machines would have to add their own interface name. */
const UNUSABLE = /^fe80:/i;

export function readNetwork(): OwnNetwork {
  try {
    return { interfaces: os.networkInterfaces(), route: defaultRoute()?.[0] };
  } catch {
    return { interfaces: {}, route: undefined };
  }
}

/**
 * Returns the addresses at which other machines can reach a server that listens on `listenHost`. The address most
 * likely to work comes first.
 */
export function ownHosts(listenHost: string, { interfaces, route }: OwnNetwork): OwnHost[] {
  if (!isWildcardHost(listenHost)) return [{ host: listenHost, name: '' }];
  const found = Object.entries(interfaces).flatMap(([name, addresses = []]) =>
    addresses
      .filter(({ address, internal }) => !internal && !UNUSABLE.test(address))
      .filter(({ family }) => family === 'IPv4' || listenHost.includes(':'))
      .map(({ address }) => ({ host: address, name })),
  );
  const drawbacks: readonly ((own: OwnHost) => boolean)[] = [
    isUnassigned,
    isVirtual,
    ({ host }) => host.includes(':'),
    ({ name }) => name !== route,
  ];
  const rank = (own: OwnHost): string => drawbacks.map((has) => (has(own) ? 1 : 0)).join('');
  return found.toSorted((one, other) => rank(one).localeCompare(rank(other)));
}

export function isVirtual({ name }: OwnHost): boolean {
  return VIRTUAL.test(name);
}

/** An interface gives itself a link-local IPv4 address if the network assigns none. */
export function isUnassigned({ host }: OwnHost): boolean {
  return host.startsWith('169.254.');
}

/** Reports whether a server's host is an IP address that no connected interface has. */
export function isGone(host: string, { interfaces }: OwnNetwork): boolean {
  if (isIP(host) === 0 || isWildcardHost(host) || isLoopback(host)) return false;
  const wanted = canonicalIPv6(unmapAddress(host).replace(/%.*/, ''));
  const addresses = Object.values(interfaces).flatMap((all = []) => all.map(({ address }) => canonicalIPv6(address)));
  return addresses.length > 0 && !addresses.includes(wanted);
}

/** Returns the IPv4 address of the default gateway, or undefined if there is none or the system is not Linux. */
export function defaultGateway(): string | undefined {
  const hex = defaultRoute()?.[2];
  if (hex === undefined) return undefined;
  // The kernel prints the address as a number in the machine's byte order.
  return new Uint8Array(Uint32Array.of(Number.parseInt(hex, 16)).buffer).join('.');
}

/** Returns the columns of the default route, or undefined if there is none or the system is not Linux. */
function defaultRoute(): string[] | undefined {
  try {
    const routes = readFileSync('/proc/net/route', 'utf8')
      .split('\n')
      .map((line) => line.split('\t'));
    const toAll = routes.filter(([, destination, , , , , , mask]) => destination === '00000000' && mask === '00000000');
    return toAll.toSorted((one, other) => Number(one[6]) - Number(other[6]))[0];
  } catch {
    return undefined;
  }
}
