import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Registry } from 'prom-client';
import { REGISTRY } from '../../src/node/base/common/injection-keys.js';
import type { Node } from '../../src/node/node.js';
import { NewerDialect, WITHOUT_FEATURES } from '../support/dialects.js';
import { SimNetwork } from '../support/sim-network.js';

const MINUTE_MS = 60_000;
/** Time for an entry to reach every node. */
const GOSSIP_MS = 2_000;
/** An entry large enough that its block is announced in compact form to peers that already have the entries. */
const BIG = 'x'.repeat(16_000);

describe('nodes that have no optional features, or speak a newer protocol', () => {
  let net: SimNetwork;
  beforeEach(() => {
    net = new SimNetwork();
  });
  afterEach(() => net.close());

  const total = async (node: Node, metric: string): Promise<number> => {
    const { values } = await node.app.get<Registry>(REGISTRY).getSingleMetric(metric)!.get();
    return values.reduce((sum, { value }) => sum + value, 0);
  };

  it('share a network with current nodes for an hour without penalties, and converge', async () => {
    const newer = new NewerDialect();
    await net.add('today-1');
    const others = {
      'today-2': undefined,
      'plain-1': WITHOUT_FEATURES,
      'plain-2': WITHOUT_FEATURES,
      'new-1': newer,
      'new-2': newer,
    };
    for (const [name, dialect] of Object.entries(others)) {
      await net.add(name, { bootstrap: ['today-1', 'plain-1', 'new-1'], ...(dialect && { dialect }) });
    }
    await net.meshed();
    const names = net.nodes.map(({ config }) => config.node.nodeId);
    for (let minute = 0; minute < 60; minute++) {
      const name = names[minute % names.length]!;
      await net.post(name, `minute ${minute}`);
      await net.post(name, BIG);
      await net.pass(GOSSIP_MS);
      if (minute === 20) net.partition(['today-1', 'plain-1', 'new-1'], ['today-2', 'plain-2', 'new-2']);
      if (minute === 30) net.heal();
      await net.mine(name, 1 + (minute % 3));
      await net.pass(MINUTE_MS);
    }
    await net.meshed();
    await net.converged();
    for (const node of net.nodes) {
      expect(node.peers.controls.bans()).toEqual([]);
      expect(node.peers.views.list().map(({ score }) => score)).toEqual(Array(node.peers.views.list().length).fill(0));
      expect(await total(node, 'minichain_peer_misbehaviour_total')).toBe(0);
      expect(await total(node, 'minichain_peer_messages_dropped_total')).toBe(0);
      expect(await total(node, 'minichain_peer_unknown_messages_total')).toBeGreaterThan(100);
    }
    for (const node of net.nodes) {
      const isPlain = node.config.node.nodeId.startsWith('plain');
      const received = await total(node, 'minichain_compact_blocks_total');
      expect(received > 0).toBe(!isPlain);
    }
    expect(Object.values(newer.sent).every((count) => count > 10)).toBe(true);
    expect(newer.refusals).toBeGreaterThan(newer.sent.requests / 2);
  });
});
