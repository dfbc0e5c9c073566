import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { isWildcardHost } from './address.js';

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
/**
 * These two patterns match link-local addresses. An IPv4 link-local address means that the interface was not assigned a
 * real address. An IPv6 one is unusable as printed, because other machines would have to add their own interface name.
 */
const UNMANAGED = /^169\.254\./;
const UNUSABLE = /^fe80:/i;

/**
 * Returns the addresses at which other machines can reach a server that listens on `listenHost`. The address most
 * likely to work comes first.
 */
export function ownHosts(
  listenHost: string,
  interfaces: ReturnType<typeof networkInterfaces> = networkInterfaces(),
  route: string | undefined = defaultInterface(),
): OwnHost[] {
  if (!isWildcardHost(listenHost)) return [{ host: listenHost, name: '' }];
  const found = Object.entries(interfaces).flatMap(([name, addresses = []]) =>
    addresses
      .filter(({ address, internal }) => !internal && !UNUSABLE.test(address))
      .filter(({ family }) => family === 'IPv4' || listenHost.includes(':'))
      .map(({ address }) => ({ host: address, name })),
  );
  const drawbacks: readonly ((own: OwnHost) => boolean)[] = [
    ({ host }) => UNMANAGED.test(host),
    ({ host }) => host.includes(':'),
    ({ name }) => VIRTUAL.test(name),
    ({ name }) => name !== route,
  ];
  const rank = (own: OwnHost): string => drawbacks.map((has) => (has(own) ? 1 : 0)).join('');
  return found.toSorted((one, other) => rank(one).localeCompare(rank(other)));
}

/** Returns the interface of the default route, or undefined if there is none or the system is not Linux. */
function defaultInterface(): string | undefined {
  try {
    const routes = readFileSync('/proc/net/route', 'utf8')
      .split('\n')
      .map((line) => line.split('\t'));
    const toAll = routes.filter(([, destination, , , , , , mask]) => destination === '00000000' && mask === '00000000');
    return toAll.toSorted((one, other) => Number(one[6]) - Number(other[6]))[0]?.[0];
  } catch {
    return undefined;
  }
}
