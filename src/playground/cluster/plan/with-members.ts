import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { memberLine } from '../../../log/cli/files/member-folder.js';
import { writeOut } from '../../../cli/kit/files/out-file.js';
import { createRules, loadRules, type RuleFlags } from './member-rules.js';
import { planNode, type PlannedNode } from './plan-cluster.js';

const LIST = 'members.txt';

/** The rules that a network of members does not take from the nodes' files. */
export const MEMBERS_OWN_RULES = ['network.name', 'blockchain.difficulty', 'blockchain.fast_blocks'];

/**
 * Returns the nodes configured as members of a separate network. The network's data, rules, member list and keys are
 * stored in the directory `members` next to the nodes' data, and are created if missing.
 * @throws CliError, ConfigError
 */
export function withMembers(nodes: readonly PlannedNode[], flags: RuleFlags = {}): PlannedNode[] {
  const first = nodes[0]!;
  const directory = join(resolve(dirname(first.config.node.dataDir)), 'members');
  const name = join(directory, 'network-name');
  if (!existsSync(name)) {
    makeMembers(nodes, directory);
    createRules(directory, first, flags);
    // Write the network name last. If this run is interrupted, the name file is missing, so the next run creates
    // everything again.
    writeOut(name, `members-${randomBytes(4).toString('hex')}\n`);
  }
  const networkEnv = {
    ...loadRules(directory, first, flags),
    MINICHAIN_NETWORK_NAME: readFileSync(name, 'utf8').trim(),
    // Clear the checkpoints, because they name blocks of the configured chain.
    MINICHAIN_BLOCKCHAIN_CHECKPOINTS: '',
  };
  const moved = nodes.map(({ configPath, env }, i) =>
    planNode(configPath, { ...env, ...networkEnv, MINICHAIN_NODE_DATA_DIR: join(directory, `node${i + 1}`) }),
  );
  return asMembers(moved, directory);
}

/**
 * Creates a member key for each node, and the member list that names them all.
 * @throws CliError
 */
export function makeMembers(nodes: readonly PlannedNode[], directory: string): void {
  const lines = nodes.map(({ config: { node } }) => memberLine(node.nodeId, folderOf(directory, node.nodeId)));
  writeOut(join(directory, LIST), lines.join(''));
}

/**
 * Returns the nodes configured with the member list and keys in `directory`. A node without a key there does not vote.
 * @throws ConfigError
 */
export function asMembers(nodes: readonly PlannedNode[], directory: string): PlannedNode[] {
  return nodes.map(({ configPath, env, config }) => {
    const folder = folderOf(directory, config.node.nodeId);
    return planNode(configPath, {
      ...env,
      MINICHAIN_MEMBERS_LIST: join(directory, LIST),
      ...(existsSync(folder) && { MINICHAIN_MEMBERS_FOLDER: folder }),
    });
  });
}

function folderOf(directory: string, nodeId: string): string {
  return join(directory, 'keys', nodeId);
}
