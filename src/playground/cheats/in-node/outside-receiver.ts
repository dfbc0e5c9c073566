// Decides which peer is meant when a cheat names a node outside the lab. Any peer can claim any id.
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import type { PeerView } from '../../../node/core/peers/rest/peer-view.js';
import type { ListedNode } from '../../lab/in-node/lab-schemas.js';

interface Sender {
  readonly nodeId: string;
  readonly labNodes: readonly ListedNode[];
  readonly peers: readonly PeerView[];
  /** Includes the recent peers, which may return. */
  readonly peerIds: readonly string[];
}

/** @throws HttpProblem unless `name` is an outside node that is connected to the sender, or may soon be. */
export function checkOutsider(name: string, { nodeId, labNodes, peers, peerIds }: Sender): void {
  const labIds = new Set([nodeId, ...labNodes.map((node) => node.nodeId)]);
  if (labIds.has(name)) {
    const detail = `${name} is a node of the lab, and those need not be named; name only a node outside the lab`;
    throw new HttpProblem(400, 'lab-node', detail);
  }
  if (!peerIds.includes(name)) {
    const outsiders = new Set(peers.flatMap(({ id, connected }) => (connected && !labIds.has(id) ? (id ?? []) : [])));
    const known =
      outsiders.size === 0
        ? 'it has no peer outside the lab'
        : `its peers outside the lab are ${[...outsiders].join(', ')}`;
    const detail = `${nodeId} has no peer ${JSON.stringify(name)}; ${known}. Connect that node to ${nodeId}, or send from another node`;
    throw new HttpProblem(404, 'unknown-node', detail);
  }
  keyOfOutsider(name, nodeId, peers);
}

/**
 * Returns undefined while the node is not connected.
 * @throws HttpProblem if several peers have this id, or if the sender refuses the link.
 */
export function keyOfOutsider(name: string, sender: string, peers: readonly PeerView[]): string | undefined {
  const named = peers.filter(({ id }) => id === name);
  const keys = named.flatMap(({ key, connected }) => (connected ? (key ?? []) : []));
  if (keys.length > 1) {
    const detail = `${keys.length} peers of ${sender} are named ${name}; stop all but one, or give each its own name`;
    throw new HttpProblem(409, 'ambiguous-node', detail);
  }
  if (keys.length === 0 && named.some(({ refused }) => refused)) {
    const detail = `the link between ${sender} and ${name} is cut; send from a node on its side, or see \`minichain lab status\``;
    throw new HttpProblem(409, 'not-connected', detail);
  }
  return keys[0];
}

export function notConnected(name: string, sender: string): HttpProblem {
  const detail = `${name} is no longer connected to ${sender}; start it again, or lift its ban on ${sender} if it has one`;
  return new HttpProblem(409, 'not-connected', detail);
}
