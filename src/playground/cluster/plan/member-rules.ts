import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { writeOut } from '../../../cli/kit/files/out-file.js';
import { loadConfig } from '../../../node/base/config/load-config.js';
import { MEMBER_DIFFICULTY } from '../../../node/base/config/schema.js';
import type { PlannedNode } from './plan-cluster.js';

const FILE = 'rules.toml';
const DIFFICULTY_VARIABLE = 'MINICHAIN_BLOCKCHAIN_DIFFICULTY';
const FAST_BLOCKS_VARIABLE = 'MINICHAIN_BLOCKCHAIN_FAST_BLOCKS';

/** The settings that `cluster --members` chooses itself, instead of taking them from the nodes' configuration files. */
interface MemberRules {
  readonly difficulty: number;
  readonly fastBlocks: boolean;
}

/** The rules that are set on the command line. */
export type RuleFlags = { readonly [Rule in keyof MemberRules]?: MemberRules[Rule] | undefined };

/**
 * Chooses the rules of a new network and stores them in `directory`.
 * @throws CliError
 */
export function createRules(directory: string, node: PlannedNode, flags: RuleFlags): void {
  const { blockchain } = node.config;
  // If retargeting is configured, default to the configured values. Fast blocks cannot be combined with retargeting.
  // The configured difficulty is kept because, with retargeting, it is a lower limit that the user chose.
  const defaults = blockchain.retargetInterval > 0 ? blockchain : { difficulty: MEMBER_DIFFICULTY, fastBlocks: true };
  const { difficulty = defaults.difficulty, fastBlocks = defaults.fastBlocks } = requestedRules(node, flags);
  writeOut(
    join(directory, FILE),
    `# Written by \`minichain cluster --members\`. The data next to this file is valid only with these values.
[blockchain]
difficulty = ${difficulty}
fast_blocks = ${fastBlocks}
`,
  );
}

/**
 * Returns the rules of the network in `directory`, as environment variables.
 * @throws CliError (usage) if a flag or variable contradicts these rules, or ConfigError.
 */
export function loadRules(directory: string, node: PlannedNode, flags: RuleFlags): Record<string, string> {
  const path = join(directory, FILE);
  // Earlier releases wrote no rules file. A network that they created takes its rules from the nodes' configuration.
  const config = existsSync(path) ? loadConfig({ path, env: { MINICHAIN_NODE_NODE_ID: 'node' } }) : node.config;
  const { difficulty, fastBlocks } = config.blockchain;
  const requested = requestedRules(node, flags);
  if ((requested.difficulty ?? difficulty) !== difficulty || (requested.fastBlocks ?? fastBlocks) !== fastBlocks) {
    throw new CliError(
      `the network in ${directory} has difficulty = ${difficulty} and fast_blocks = ${fastBlocks}, which cannot change: ` +
        'remove the flag or variable that sets another value, or create a new network with --fresh or another --data-dir',
      EXIT.usage,
    );
  }
  return existsSync(path)
    ? { [DIFFICULTY_VARIABLE]: String(difficulty), [FAST_BLOCKS_VARIABLE]: String(fastBlocks) }
    : {};
}

/** Returns the rules that the user set with a flag or an environment variable. Flags take precedence. */
function requestedRules({ env, config: { blockchain } }: PlannedNode, flags: RuleFlags): RuleFlags {
  return {
    difficulty: flags.difficulty ?? (env[DIFFICULTY_VARIABLE] === undefined ? undefined : blockchain.difficulty),
    fastBlocks: flags.fastBlocks ?? (env[FAST_BLOCKS_VARIABLE] === undefined ? undefined : blockchain.fastBlocks),
  };
}
