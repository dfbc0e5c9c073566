import { expect, it } from 'vitest';
import { SETTINGS } from '../../../node/base/config/schema.js';
import { checkSameRules } from './differing-rules.js';
import { planCluster, planNode, type PlannedNode } from './plan-cluster.js';

/** A value other than the default for each setting that must be the same on all nodes. */
const OTHER_VALUES: Readonly<Record<string, string>> = {
  'network.name': 'other',
  'blockchain.difficulty': '2',
  'blockchain.retarget_interval': '10',
  'blockchain.target_spacing_seconds': '5',
  'blockchain.max_block_bytes': '65536',
  'blockchain.fast_blocks': 'true',
  'coins.enabled': 'false',
  'coins.reward': '12.50',
  'coins.halving_interval': '5',
  'coins.maturity': '1',
};

function withSecondNode(env: Record<string, string>): PlannedNode[] {
  const shared = { MINICHAIN_COINS_ENABLED: 'true' };
  const nodes = planCluster({ nodes: 4, configDir: 'config', dataDir: undefined, env: shared });
  return nodes.with(1, planNode('config/node2.toml', { ...shared, ...env }));
}

it.each(SETTINGS.filter(({ field }) => field.doc.includes('same on all nodes')))(
  'names $section $key if it differs, unless the cluster replaces it',
  ({ section, key, variable }) => {
    const name = `${section}.${key}`;
    const nodes = withSecondNode({ [variable]: OTHER_VALUES[name]! });
    expect(() => checkSameRules(nodes)).toThrow(`\n${name} differs:\n`);
    expect(() => checkSameRules(nodes, [name])).not.toThrow();
  },
);

it("lists each file's value once", () => {
  expect(() => checkSameRules(withSecondNode({ MINICHAIN_BLOCKCHAIN_DIFFICULTY: '2' }))).toThrow(
    /differs:\n {2}4 in config.node1.toml\n {2}2 in config.node2.toml\n {2}4 in config.node3.toml\nSet the same/,
  );
});

it('accepts a setting that may differ', () => {
  expect(() => checkSameRules(withSecondNode({ MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false' }))).not.toThrow();
});
