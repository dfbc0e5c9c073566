// What a cluster says about the chains on disk before it starts its nodes.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { commandName } from '../../../cli/kit/npm-parent.js';
import { wrapped } from '../../../cli/kit/output/format.js';
import { shellWord } from '../../../common/text/shell-quote.js';
import { ruleSetOf } from '../../../consensus/params.js';
import { paramsOf } from '../../../node/base/config/consensus-params.js';
import { ConfigError } from '../../../node/base/config/node-config.js';
import { SETTINGS, type Setting } from '../../../node/base/config/schema.js';
import { readStoredChain, type StoredChain } from '../../../node/maintenance/stored-chain.store.js';
import { RULES } from '../plan/differing-rules.js';
import { coinVariables, KeptChains } from './kept-chains.js';
import { planNode, type PlannedNode } from '../plan/plan-cluster.js';
import type { RestartCommand } from './restart-command.js';
import { targetOf } from '../run-cluster.js';

const WIDTH = 80;
const PREFIX_WIDTH = 'minichain: '.length;
const MAX_LISTED_CHAINS = 3;
const RULE_SETTINGS = SETTINGS.filter((setting) => nameOf(setting) in RULES);
/** A stored chain reveals its difficulty and its coins. These rules affect only the hash of its genesis. */
const HIDDEN_RULES = RULE_SETTINGS.filter(({ section, key }) => section !== 'coins' && key !== 'difficulty');

/** @throws CliError if a node's data has other rules than its settings. Each node would otherwise say so, and exit. */
export function checkStoredRules(nodes: readonly PlannedNode[], restart: RestartCommand): void {
  for (const node of nodes) {
    const stored = readStoredChain(node.config.node.dataDir);
    const params = paramsOf(node.config);
    // No setting changes the rule set, so leave the chain of another one to the node.
    if (stored === undefined || ruleSetOf(stored.genesis, params) !== undefined) continue;
    throw new CliError(explain(node, findOriginal(node, stored), restart), EXIT.failed);
  }
}

/** @param original the node with the rules of its stored chain, if they are known. */
function explain(node: PlannedNode, original: PlannedNode | undefined, restart: RestartCommand): string {
  const { dataDir } = node.config.node;
  const given = RULE_SETTINGS.filter(({ variable }) => restart.env[variable] !== undefined);
  let differences = wrapped(`One of these has changed: ${RULE_SETTINGS.map(nameOf).join(', ')}.`, WIDTH);
  let oldVariables = '';
  if (original !== undefined) {
    const changed = RULE_SETTINGS.filter((rule) => ![undefined, valueOf(rule, node)].includes(valueOf(rule, original)));
    differences = changed
      .map(
        (rule) => `  ${nameOf(rule)} was ${valueOf(rule, original)}, and is now ${valueOf(rule, node) ?? 'unused'}\n`,
      )
      .join('');
    oldVariables = variablesOf([...new Set([...given, ...changed])], original);
  }
  return [
    wrapped(`the chain in ${dataDir} has other rules than the settings:`, WIDTH - PREFIX_WIDTH),
    differences,
    'To start a new chain and keep the old one, run:\n',
    `  ${variablesOf(given, node)}${restart.with({ dataDir: unusedDirectory(dirname(dataDir)) })}\n`,
    `To return to the old chain, undo the change, ${oldVariables === '' ? 'and' : 'or'} run:\n`,
    `  ${oldVariables}${restart.with({})}`,
  ].join('');
}

/**
 * Returns the commands that open the other chains on which coins have been mined.
 * @param counterpartDir the data directory that the first node would use if --coins were added or removed.
 */
export function coinChainCommands(
  nodes: readonly PlannedNode[],
  counterpartDir: string,
  restart: RestartCommand,
): string[] {
  const { config } = nodes[0]!;
  // The cluster's lab warns of unreadable chains.
  const kept = config.lab.enabled ? new KeptChains(nodes, () => undefined, counterpartDir).read() : [];
  const ofLab = kept
    .filter(({ directory, lesson }) => directory && !lesson && hasMinedCoins(join(directory, config.node.nodeId)))
    .slice(-MAX_LISTED_CHAINS)
    .map(({ name }) => `${commandName(restart.env)} lab chain ${shellWord(name)}${targetOf(config)}`);
  return hasMinedCoins(counterpartDir) ? [...ofLab, `Ctrl-C, and then: ${restart.withCoinsToggled()}`] : ofLab;
}

function hasMinedCoins(dataDir: string): boolean {
  const stored = readStoredChain(dataDir);
  return stored?.coins !== undefined && stored.hasBlocks;
}

/** Returns the node with the rules of its stored chain, if each hidden rule has its present or its default value. */
function findOriginal({ configPath, env }: PlannedNode, stored: StoredChain): PlannedNode | undefined {
  let candidates = [
    { ...env, ...coinVariables(stored.coins), MINICHAIN_BLOCKCHAIN_DIFFICULTY: String(stored.difficulty) },
  ];
  for (const { variable, field } of HIDDEN_RULES) {
    if (field.fallback.kind !== 'default') continue;
    const value = String(field.fallback.value);
    candidates = candidates.flatMap((candidate) => [candidate, { ...candidate, [variable]: value }]);
  }
  for (const candidate of candidates) {
    try {
      const node = planNode(configPath, candidate);
      if (paramsOf(node.config).genesis.hash === stored.genesis) return node;
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
    }
  }
  return undefined;
}

/** Returns assignments to put before a command, or nothing on Windows, whose shells have no such syntax. */
function variablesOf(rules: readonly Setting[], node: PlannedNode): string {
  if (process.platform === 'win32') return '';
  return rules
    .filter((rule) => valueOf(rule, node) !== undefined)
    .map((rule) => `${rule.variable}=${shellWord(String(valueOf(rule, node)))} `)
    .join('');
}

function unusedDirectory(parent: string): string {
  for (let n = 2; ; n++) {
    const directory = join(parent, `chain-${n}`);
    if (!existsSync(directory)) return directory;
  }
}

function nameOf({ section, key }: Setting): string {
  return `${section}.${key}`;
}

function valueOf(rule: Setting, { config }: PlannedNode): string | number | boolean | undefined {
  return RULES[nameOf(rule)]!(config);
}
