import { formatAddress, parseAddress } from '../../node/config/address.js';
import { formatJoin } from '../../node/config/join-text.js';
import type { NodeConfig } from '../../node/config/node-config.js';
import { wrapped } from '../output/format.js';
import { ownHosts } from './own-hosts.js';

/** Stands for the address that this machine does not have yet. */
const UNKNOWN = 'ADDRESS';

/** What `minichain start --open` says once the node listens: how others join. @param config with the port that it has. */
export function invitation(config: NodeConfig, width = Infinity, hosts = ownHosts(config.node.p2pHost)): string {
  const { p2pPort: port, advertisedAddress } = config.node;
  const [first = { host: UNKNOWN }, ...others] = hosts;
  const address = advertisedAddress ?? formatAddress({ host: first.host, port });
  const notes = [
    `Whoever reaches TCP port ${parseAddress(address)!.port} there can join: a firewall has to let them through.`,
  ];
  if (address.startsWith(UNKNOWN))
    notes.unshift(`This machine is in no network now: ${UNKNOWN} is what it gets there.`);
  if (config.network.tls !== undefined) {
    notes.push('They also need a certificate of your authority: see `minichain certs --help`.');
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
