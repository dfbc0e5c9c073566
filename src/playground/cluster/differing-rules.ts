import type { NodeConfig } from '../../node/base/config/node-config.js';
import { SETTINGS } from '../../node/base/config/schema.js';
import type { PlannedNode } from './plan-cluster.js';

/**
 * The settings that determine the genesis block. Nodes that differ in one of them refuse each other. A setting that has
 * no effect on a node is undefined.
 */
export const RULES: Readonly<Record<string, (config: NodeConfig) => string | number | boolean | undefined>> = {
  'network.name': ({ network }) => network.name,
  'blockchain.difficulty': ({ blockchain }) => blockchain.difficulty,
  'blockchain.retarget_interval': ({ blockchain }) => blockchain.retargetInterval,
  'blockchain.target_spacing_seconds': ({ blockchain }) => blockchain.targetSpacingSeconds,
  'blockchain.max_block_bytes': ({ blockchain }) => blockchain.maxBlockBytes,
  'blockchain.fast_blocks': ({ blockchain }) => blockchain.fastBlocks,
  'coins.enabled': ({ coins }) => coins.enabled,
  'coins.reward': ({ coins }) => (coins.enabled ? coins.reward : undefined),
  'coins.halving_interval': ({ coins }) => (coins.enabled ? coins.halvingInterval : undefined),
  'coins.maturity': ({ coins }) => (coins.enabled ? coins.maturity : undefined),
};

/** Returns the variables that give a node these rules, whatever its file says. */
export function ruleVariables(config: NodeConfig): Record<string, string> {
  const pairs = SETTINGS.flatMap(({ section, key, variable }) => {
    const value = RULES[`${section}.${key}`]?.(config);
    return value === undefined ? [] : [[variable, String(value)] as const];
  });
  return Object.fromEntries(pairs);
}

const ADVICE = `Set the same value in every file. A stored chain keeps its rules, so then start
a new one: add --fresh for a temporary chain, or --data-dir with a new folder.
`;

/** Returns a text that names the rules about which the nodes disagree, or undefined if they agree. */
export function describeDifferingRules(nodes: readonly PlannedNode[]): string | undefined {
  const differences = Object.entries(RULES).flatMap(([name, valueOf]) => {
    const affected = nodes.filter(({ config }) => valueOf(config) !== undefined);
    if (new Set(affected.map(({ config }) => valueOf(config))).size <= 1) return [];
    // Nodes without their own file share the first node's.
    const places = new Set(
      affected.map(
        ({ config, configPath }) => `  ${JSON.stringify(valueOf(config))} in ${configPath ?? config.node.nodeId}\n`,
      ),
    );
    return `Nodes cannot connect, because ${name} differs:\n${[...places].join('')}`;
  });
  return differences.length === 0 ? undefined : `\n${differences.join('')}${ADVICE}\n`;
}
