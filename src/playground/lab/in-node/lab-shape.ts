import { neighboursIn } from '../../../client/lab-shapes.js';
import type { PeersService } from '../../../node/core/peers/peers.service.js';
import type { ShapeOrder } from './cluster-port.js';
import type { ShapeView } from './lab-schemas.js';
import type { LinkFaults } from './link-faults.js';
import type { SlowLinks } from './slow-links.js';

/**
 * This node's place in the network's shape. The node refuses all but its neighbours. It also gets their addresses,
 * because discovery cannot cross a refused link. Cuts and delays apply on top of the shape.
 */
export class LabShape {
  view: ShapeView | undefined;
  hasUnleased = false;

  constructor(
    private readonly nodeId: string,
    private readonly peers: PeersService,
    private readonly faults: LinkFaults,
    private readonly slowLinks: SlowLinks,
  ) {}

  apply({ name, delayMs, nodes, lease }: ShapeOrder): void {
    this.view = name === 'free' && delayMs === 0 ? undefined : { name, delayMs };
    this.hasUnleased = this.view !== undefined && lease === undefined;
    const nodeIds = nodes.map(({ nodeId }) => nodeId);
    const neighbours = neighboursIn(name, nodeIds, this.nodeId);
    // Both ends of a link delay each message, so each adds half.
    this.slowLinks.setBase(nodeIds, delayMs / 2);
    // A node dials each peer that it stops refusing. If dialling were already free, all would choose the first peer.
    this.faults.confine(neighbours && { neighbours, nodeIds });
    if (neighbours === undefined) return this.peers.controls.dialFreely();
    this.peers.controls.dialOnly(nodes.flatMap(({ nodeId, address }) => (neighbours.includes(nodeId) ? address : [])));
  }
}
