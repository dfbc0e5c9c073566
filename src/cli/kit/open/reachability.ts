import { spawnSync } from 'node:child_process';
import { isIP } from 'node:net';
import { release } from 'node:os';
import { isInContainer } from '../../../common/process/container.js';
import { isLoopback, isWildcardHost } from '../../../node/base/config/address.js';
import {
  isGone,
  isUnassigned,
  isVirtual,
  ownHosts,
  readNetwork,
  type OwnHost,
  type OwnNetwork,
} from '../../../node/base/config/own-hosts.js';
import type { Environment } from '../../../node/base/config/read-settings.js';
import { wrapped } from '../output/format.js';

const POLL_MS = 2_000;
const WSLINFO_TIMEOUT_MS = 2_000;

/** What may stand between this process and the network that other machines are on. */
type Enclosure = 'wsl' | 'codespace' | 'container';

export interface Machine extends OwnNetwork {
  readonly enclosure: Enclosure | undefined;
}

/** A server that other machines are meant to reach. */
export interface Listener {
  /** The host that it listens on, which may be a wildcard. */
  readonly host: string;
  /** Returns the instruction for listening on another host. */
  readonly moveTo: (host: string) => string;
  /** A further remedy, if the server also works through a forwarded port. */
  readonly forwarding?: string;
}

interface Reachability {
  /** The address to offer to others, or undefined if there is none. */
  readonly host: string | undefined;
  /** Why others may fail to reach it, with a remedy. */
  readonly warning: string | undefined;
}

/** Judges from this machine's own state whether others can reach the listener. It cannot see firewalls. */
export function reachabilityOf(listener: Listener, machine: Machine): Reachability {
  const host = ownHosts(listener.host, machine)[0]?.host;
  return { host, warning: warningOf(listener, host, machine) };
}

function warningOf(listener: Listener, host: string | undefined, machine: Machine): string | undefined {
  const all = ownHosts('::', machine);
  const usable = all.filter((own) => !isUnassigned(own) && !isSideNetwork(own, machine));
  const [best] = usable;
  const hasOnlyIPv6 = best !== undefined && usable.every((own) => isIP(own.host) === 6);
  if (listener.host === '0.0.0.0' && hasOnlyIPv6) {
    return `This machine has only IPv6 (${best.host}), but minichain listens on IPv4. ${listener.moveTo('::')}`;
  }
  if (host === undefined) return "This machine is not connected to a network. Join the others' network.";
  const remedy = best === undefined ? "Join the others' network." : listener.moveTo(best.host);
  if (isLoopback(host)) return `Only this machine can reach ${host}. ${remedy}`;
  if (isGone(host, machine)) return `This machine has lost the address ${host}, so nobody can connect. ${remedy}`;
  const own = all.find((each) => each.host === host);
  // A host name is for the others to resolve.
  if (own === undefined) return undefined;
  const enclosed = whyEnclosed(own, machine);
  if (enclosed !== undefined) return [enclosed, listener.forwarding ?? []].flat().join(' ');
  if (isUnassigned(own)) return `The network has not assigned an address, so few can reach ${host}. ${remedy}`;
  if (isWildcardHost(listener.host) && isSideNetwork(own, machine)) {
    return `Only machines on the virtual network ${own.name} can reach ${host}. ${remedy}`;
  }
  if (hasOnlyIPv6) {
    return `This machine has only IPv6, so devices without IPv6 cannot reach ${host}. For them, change to a network with IPv4, such as a phone's hotspot.`;
  }
  return undefined;
}

function isSideNetwork(own: OwnHost, { route }: Machine): boolean {
  return isVirtual(own) && own.name !== route;
}

function whyEnclosed({ host, name }: OwnHost, { enclosure, interfaces }: Machine): string | undefined {
  if (enclosure === 'wsl') {
    return (
      `Other machines cannot reach ${host}, because WSL has a private network. Run minichain on Windows itself, or set ` +
      'networkingMode=mirrored under [wsl2] in %UserProfile%\\.wslconfig, run `wsl --shutdown`, and allow the port in the Hyper-V firewall.'
    );
  }
  if (enclosure === 'codespace') {
    return `Other machines cannot reach ${host}, because it is inside a codespace. Run minichain on a machine in their network.`;
  }
  // A container that shares the host's network sees the host's interfaces, such as wlan0 and docker0.
  if (enclosure === 'container' && /^(eth|tap)\d+$/.test(name) && !('docker0' in interfaces)) {
    return `Other machines usually cannot reach ${host}, because it belongs to a container. Run minichain outside the container, or on Linux with \`--network host\`.`;
  }
  return undefined;
}

/** Returns a function that reads the machine's current state. */
export function machineReader(env: Environment): () => Machine {
  const enclosure = enclosureOf(env);
  return () => ({ ...readNetwork(), enclosure });
}

function enclosureOf(env: Environment): Enclosure | undefined {
  if (env['CODESPACE_NAME'] !== undefined) return 'codespace';
  // WSL 1 shares the network of Windows, and has neither this variable nor this kernel.
  const hasWslVariable = env['WSL_INTEROP'] !== undefined;
  // Docker Desktop's containers run on WSL's kernel too.
  if (!hasWslVariable && isInContainer()) return 'container';
  const isWsl = hasWslVariable || release().includes('microsoft-standard');
  return isWsl && wslNetworkingMode(env) === 'nat' ? 'wsl' : undefined;
}

/** Versions of WSL that lack `wslinfo` also lack the mirrored mode. */
function wslNetworkingMode(env: Environment): string {
  const options = { env, encoding: 'utf8', timeout: WSLINFO_TIMEOUT_MS } as const;
  const { status, stdout } = spawnSync('wslinfo', ['--networking-mode'], options);
  return status === 0 ? stdout.trim() : 'nat';
}

/**
 * Reports the listener's reachability now, and again whenever it changes, as after a change to a hotspot.
 * @returns a function that stops watching.
 */
export function watchReachability(
  listener: Listener,
  readMachine: () => Machine,
  report: (now: Reachability, before: Reachability | undefined) => void,
): () => void {
  let before: Reachability | undefined;
  const check = (): void => {
    const now = reachabilityOf(listener, readMachine());
    if (before === undefined || now.host !== before.host || now.warning !== before.warning) report(now, before);
    before = now;
  };
  check();
  const timer = setInterval(check, POLL_MS).unref();
  return () => clearInterval(timer);
}

/** Formats a warning for a terminal. An indented line is a command, and is never wrapped. */
export function showWarning(warning: string, width: number): string {
  const lines = `Warning: ${warning}`.split('\n');
  return lines.map((line) => (line.startsWith(' ') ? `${line}\n` : wrapped(line, width))).join('');
}

/** Returns `Listener.moveTo` for a host that comes from a setting, such as "node.p2p_host". */
export function moveBySetting(setting: string): Listener['moveTo'] {
  const variable = `MINICHAIN_${setting.replace('.', '_').toUpperCase()}`;
  return (host) => `Set ${setting} (${variable}) to "${host}", and start again.`;
}
