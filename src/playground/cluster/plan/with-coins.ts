import { basename, dirname, join } from 'node:path';
import { planNode, type PlannedNode } from './plan-cluster.js';

/** Plan the nodes with these variables from the start, because the [coins] settings are refused without coins. */
export const COINS_ON = { MINICHAIN_COINS_ENABLED: 'true' };

/**
 * Returns the nodes configured for a network with coins.
 * @throws ConfigError
 */
export function withCoins(nodes: readonly PlannedNode[]): PlannedNode[] {
  return nodes.map(({ configPath, env }) =>
    planNode(configPath, {
      ...env,
      ...COINS_ON,
      // Clear the checkpoints, because they name blocks of the configured chain.
      MINICHAIN_BLOCKCHAIN_CHECKPOINTS: '',
    }),
  );
}

/**
 * Moves each node's data into the directory `coins` next to it, so that the chain without coins stays where it is.
 * @throws ConfigError
 */
export function inCoinsDirectory(nodes: readonly PlannedNode[]): PlannedNode[] {
  return nodes.map((node) => {
    const { dataDir } = node.config.node;
    if (dataDir === ':memory:') return node;
    return planNode(node.configPath, { ...node.env, MINICHAIN_NODE_DATA_DIR: coinsDirectoryOf(dataDir) });
  });
}

export function coinsDirectoryOf(dataDir: string): string {
  return join(dirname(dataDir), 'coins', basename(dataDir));
}
