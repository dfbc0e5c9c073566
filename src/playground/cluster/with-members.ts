import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { memberLine } from '../../cli/files/member-folder.js';
import { writeOut } from '../../cli/files/out-file.js';
import { createRules, loadRules, type RuleFlags } from './member-rules.js';
import { planNode, type PlannedNode } from './plan-cluster.js';

const LIST = 'members.txt';

/**
 * The same nodes in a network of its own, each with a key of a member. Its data, its rules, its list of members and their keys are kept in
 * the directory `members`, beside the data of the nodes; what is not there yet is made.
 * @throws CliError, ConfigError
 */
export function withMembers(nodes: readonly PlannedNode[], flags: RuleFlags = {}): PlannedNode[] {
  const first = nodes[0]!;
  const directory = join(resolve(dirname(first.config.node.dataDir)), 'members');
  const name = join(directory, 'network-name');
  if (!existsSync(name)) {
    makeMembers(nodes, directory);
    createRules(directory, first, flags);
    // Last: without it, all is made again.
    writeOut(name, `members-${randomBytes(4).toString('hex')}\n`);
  }
  const ofNetwork = {
    ...loadRules(directory, first, flags),
    MINICHAIN_NETWORK_NAME: readFileSync(name, 'utf8').trim(),
    // They are blocks of another chain.
    MINICHAIN_BLOCKCHAIN_CHECKPOINTS: '',
  };
  const moved = nodes.map(({ configPath, env }, i) =>
    planNode(configPath, { ...env, ...ofNetwork, MINICHAIN_NODE_DATA_DIR: join(directory, `node${i + 1}`) }),
  );
  return asMembers(moved, directory);
}

/** Makes a key for each of these nodes, and the list that names them all. @throws CliError */
export function makeMembers(nodes: readonly PlannedNode[], directory: string): void {
  const lines = nodes.map(({ config: { node } }) => memberLine(node.nodeId, folderOf(directory, node.nodeId)));
  writeOut(join(directory, LIST), lines.join(''));
}

/** The same nodes with the members whose list and keys are in `directory`. One without a key there only watches. @throws ConfigError */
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
