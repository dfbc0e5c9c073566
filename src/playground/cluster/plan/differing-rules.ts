import { CliError, EXIT } from '../../../cli/kit/exit.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { SETTINGS } from '../../../node/base/config/schema.js';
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

/**
 * @param replaced the rules that the cluster will set itself, whatever the files say.
 * @throws CliError (usage) that names the rules about which the nodes disagree.
 */
export function checkSameRules(nodes: readonly PlannedNode[], replaced: readonly string[] = []): void {
  const differences = Object.entries(RULES).flatMap(([name, valueOf]) => {
    if (replaced.includes(name)) return [];
    const affected = nodes.filter(({ config }) => valueOf(config) !== undefined);
    if (new Set(affected.map(({ config }) => valueOf(config))).size <= 1) return [];
    // Nodes without their own file share the first node's.
    const places = new Set(
      affected.map(
        ({ config, configPath }) => `  ${JSON.stringify(valueOf(config))} in ${configPath ?? config.node.nodeId}\n`,
      ),
    );
    return `${name} differs:\n${[...places].join('')}`;
  });
  if (differences.length === 0) return;
  const advice = 'Set the same value in every file.';
  throw new CliError(`nodes with different rules cannot connect.\n${differences.join('')}${advice}`, EXIT.usage);
}
