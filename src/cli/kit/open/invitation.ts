import { formatAddress, parseAddress } from '../../../node/base/config/address.js';
import { formatJoin } from '../../../node/base/config/join-text.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { ownHosts } from '../../../node/base/config/own-hosts.js';
import { wrapped } from '../output/format.js';
import { widthOf, type Output } from '../output/terminal.js';
import { moveBySetting, showWarning, watchReachability, type Listener, type Machine } from './reachability.js';

/** Stands for the address of a machine that has none to offer. */
const UNKNOWN = 'ADDRESS';

/**
 * Prints the instructions for joining, and prints them again whenever the machine's address changes.
 * @param config the configuration, with the port that the node actually bound.
 * @returns a function that stops watching the address.
 */
export function invite(config: NodeConfig, output: Output, readMachine: () => Machine): () => void {
  const listener = peerListenerOf(config, readMachine());
  if (listener === undefined) {
    output.write(`${invitation(config, undefined, readMachine(), widthOf(output))}\n`);
    return () => {};
  }
  return watchReachability(listener, readMachine, ({ host, warning }, before) => {
    const width = widthOf(output);
    const parts = before === undefined ? [] : ["\nThis machine's address has changed.\n"];
    if (before === undefined || host !== undefined) parts.push(invitation(config, host, readMachine(), width));
    if (warning !== undefined) parts.push(`\n${showWarning(warning, width)}`);
    output.write(`${parts.join('')}\n`);
  });
}

/**
 * Returns where the node awaits peers, or undefined if it advertises another machine's address, such as a router's.
 * Only the operator knows whether that address works.
 */
export function peerListenerOf({ node }: NodeConfig, machine: Machine): Listener | undefined {
  if (node.advertisedAddress === undefined) {
    return {
      host: node.p2pHost,
      moveTo: moveBySetting('node.p2p_host'),
      forwarding: `Or forward TCP port ${node.p2pPort} from an address that they reach, and set that as node.advertised_address.`,
    };
  }
  const advertised = parseAddress(node.advertisedAddress);
  if (advertised === undefined || !ownHosts('::', machine).some(({ host }) => host === advertised.host))
    return undefined;
  const moveTo = moveBySetting('node.advertised_address');
  return { host: advertised.host, moveTo: (host) => moveTo(formatAddress({ host, port: advertised.port })) };
}

function invitation(config: NodeConfig, host: string | undefined, machine: Machine, width: number): string {
  const { p2pHost, p2pPort, advertisedAddress } = config.node;
  const address = advertisedAddress ?? formatAddress({ host: host ?? UNKNOWN, port: p2pPort });
  const notes = [
    `Anyone who can reach TCP port ${parseAddress(address)!.port} at that address can join, and read and add entries. Allow the port in your firewall.`,
    'With --open, their nodes accept peers too (TCP port 9091 by default), so they stay connected when this one leaves. It does not open REST or the page.',
  ];
  if (config.network.tls !== undefined) {
    notes.push('They also need a certificate from your authority: see `minichain certs --help`.');
  }
  if (config.blockchain.fastBlocks && config.members.list !== undefined) {
    notes.push('They also need your member list as members.list: without it, a node does not know what is final.');
  }
  if (config.coins.enabled) {
    notes.push("This network has coins. Anybody can spend a node's rewards, unless it sets coins.reward_key.");
  }
  const others = ownHosts(p2pHost, machine).filter((own) => own.host !== host);
  if (advertisedAddress === undefined && others.length > 0) {
    notes.push(`Other addresses of this machine: ${others.map((own) => `${own.host} (${own.name})`).join(', ')}.`);
  }
  const command = `minichain start --open --join ${formatJoin(address, config)}`;
  return `\nOthers join with:\n\n  ${command}\n\n${notes.map((note) => wrapped(note, width)).join('')}`;
}
