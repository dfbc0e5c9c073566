import { GOOD_LINK } from '../../../src/playground/simulation/memory-network.js';
import type { SimNetwork } from '../../support/sim-network.js';
import { nameOf, type SimMemberMesh } from '../proposer/network.js';

export const MBIT = 125_000;

export interface Place {
  readonly network: SimMemberMesh;
  /** The node with the flaw. */
  readonly node: string;
  /** The other end, if the flaw concerns one link. */
  readonly peer: string;
}

export function othersThan(net: SimNetwork, name: string): string[] {
  return net.nodes.map(nameOf).filter((other) => other !== name);
}

/** The ways in which one node or one link can differ from the others. */
export const FLAWS = {
  'a slow node'({ network: { net }, node }) {
    for (const other of othersThan(net, node)) net.link(node, other, { bytesPerSecond: MBIT, latencyMs: [25, 27] });
  },
  'a slow uplink'({ network: { net }, node }) {
    for (const other of othersThan(net, node))
      net.net.setDirection(node, other, { ...GOOD_LINK, bytesPerSecond: MBIT });
  },
  'a slow link'({ network: { net }, node, peer }) {
    net.link(node, peer, { bytesPerSecond: 0.1 * MBIT, latencyMs: [25, 27] });
  },
  'a distant node'({ network: { net }, node }) {
    for (const other of othersThan(net, node)) net.link(node, other, { latencyMs: [150, 155] });
  },
  'a long link'({ network: { net }, node, peer }) {
    net.link(node, peer, { latencyMs: [1_000, 1_010] });
  },
  'a one-way link'({ network, node, peer }) {
    network.tap = (body, from, to) => (from === peer && to === node ? undefined : body);
  },
  'a busy processor'({ network: { net }, node }) {
    net.setCosts({ entryMs: 25 }, [node]);
  },
  async 'a small mempool'({ network, node }) {
    await network.net.stop(node);
    await network.add(node, { MEMPOOL_MAX_TRANSACTIONS: '5' });
    await network.net.meshed();
    await network.ruleIs('on');
    for (const other of othersThan(network.net, node)) network.net.link(node, other, { latencyMs: [20, 22] });
  },
} satisfies Record<string, (place: Place) => Promise<void> | void>;

export type FlawName = keyof typeof FLAWS;
export const FLAW_NAMES = Object.keys(FLAWS) as FlawName[];
