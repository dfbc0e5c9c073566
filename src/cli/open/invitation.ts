import { formatAddress, parseAddress } from '../../node/base/config/address.js';
import { formatJoin } from '../../node/base/config/join-text.js';
import type { NodeConfig } from '../../node/base/config/node-config.js';
import { wrapped } from '../output/format.js';
import { ownHosts } from '../../node/base/config/own-hosts.js';

/** Placeholder for the address of a machine that is not connected to a network yet. */
const UNKNOWN = 'ADDRESS';

/**
 * Returns the instructions for joining, which `minichain start --open` prints once the node listens.
 * @param config the configuration, with the port that the node actually bound.
 */
export function invitation(config: NodeConfig, width = Infinity, hosts = ownHosts(config.node.p2pHost)): string {
  const { p2pPort: port, advertisedAddress } = config.node;
  const [first = { host: UNKNOWN }, ...others] = hosts;
  const address = advertisedAddress ?? formatAddress({ host: first.host, port });
  const notes = [
    `Anyone who can reach TCP port ${parseAddress(address)!.port} at that address can join. Allow the port in your firewall.`,
  ];
  if (address.startsWith(UNKNOWN))
    notes.unshift(`This machine is not connected to a network: replace ${UNKNOWN} with its address once it is.`);
  if (config.network.tls !== undefined) {
    notes.push('They also need a certificate from your authority: see `minichain certs --help`.');
  }
  if (config.blockchain.fastBlocks && config.members.list !== undefined) {
    notes.push('They also need your member list as members.list: without it, a node does not know what is final.');
  }
  if (advertisedAddress === undefined && others.length > 0) {
    const list = others.map(({ host, name }) => `${host} (${name})`).join(', ');
    notes.push(`Other addresses of this machine: ${list}.`);
  }
  return `\nOthers join with:\n\n  minichain start --join ${formatJoin(address, config)}\n\n${notes.map((note) => wrapped(note, width)).join('')}\n`;
}
