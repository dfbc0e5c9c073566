import { existsSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { coinsSection } from '../../../cli/kit/open/network-file.js';
import { formatAmount } from '../../../consensus/coins/amount.js';
import type { CoinRules } from '../../../consensus/coins/money.js';
import { paramsOf } from '../../../node/base/config/consensus-params.js';
import { loadConfig } from '../../../node/base/config/load-config.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { CHAIN_FILE, LESSON_FILE } from '../../lab/chain-folder.js';
import type { ChainLesson, LabRules } from '../../lab/in-node/cluster-port.js';
import { SETTINGS } from '../../../node/base/config/schema.js';
import { makeOutDirectory, writeOut } from '../../../cli/kit/files/out-file.js';
import { planNode, type PlannedNode } from '../plan/plan-cluster.js';
import { withOutbound } from '../plan/with-outbound.js';

/** These settings, the coins and the network name determine a chain's genesis block, so they are stored with the chain. */
const RULES = ['difficulty', 'retargetInterval', 'targetSpacingSeconds', 'maxBlockBytes'] as const;
const RULE_SETTINGS = RULES.map((property) =>
  SETTINGS.find((setting) => setting.section === 'blockchain' && setting.property === property)!,
);
/** Only a sparse chain has this file. It holds `max_outbound`, which is no rule of the network. */
const SPARSE_FILE = 'sparse.toml';
const LESSON_NOTE =
  'A lesson or "Play with coins" deletes this chain when it starts another. Delete this file to keep the chain.\n';
const LESSON_NAME = /^Lesson: (\S+)/m;

/** Is beside the directory `chains`, and names the chain that the user has chosen last. */
const LAST_FILE = 'last-chain.txt';

type BlockRules = Readonly<Record<(typeof RULES)[number], number>>;
type ChainRules = BlockRules & Pick<LabRules, 'coins' | 'outbound'>;

export interface Chain {
  readonly name: string;
  readonly rules: ChainRules;
  /**
   * Parent directory of the nodes' data. It is undefined for the first chain, which uses the configured data
   * directories.
   */
  readonly directory: string | undefined;
  /** Undefined if the chain is the user's. */
  readonly lesson: ChainLesson | undefined;
}

/**
 * The chains that a cluster can run on: the configured ("first") chain, and the chains that the lab created. The lab's
 * chains are stored in the directory `chains` next to the nodes' data. With --coins, that is another directory, and a
 * cluster can open the chains of both.
 */
export class KeptChains {
  readonly first: Chain;
  readonly #nodes: readonly PlannedNode[];
  readonly #directory: string;
  /** The directories whose chains can be opened. */
  readonly #parents: readonly string[];
  readonly #warn: (text: string) => void;

  /**
   * @param nodes the nodes as planned for the first chain.
   * @param counterpartDir the data directory that the first node would use if --coins were added or removed.
   * @param parent the directory that contains `chains`, if it is not next to the nodes' data.
   */
  constructor(nodes: readonly PlannedNode[], warn: (text: string) => void, counterpartDir?: string, parent?: string) {
    const { config } = nodes[0]!;
    this.first = { ...chainOf(config), directory: undefined, lesson: undefined };
    this.#nodes = nodes;
    this.#directory = chainsIn(parent ?? dirname(config.node.dataDir));
    this.#parents =
      counterpartDir === undefined ? [this.#directory] : [this.#directory, chainsIn(dirname(counterpartDir))];
    this.#warn = warn;
  }

  /** Returns the first chain, followed by the other chains in order of creation. */
  read(): Chain[] {
    const directories = this.#parents
      .flatMap((parent) => this.#namesIn(parent).map((name) => join(parent, name)))
      .toSorted((a, b) => basename(a).localeCompare(basename(b)))
      .filter((directory) => existsSync(join(directory, CHAIN_FILE)));
    return [this.first, ...directories.flatMap((directory) => this.#readOne(directory) ?? [])];
  }

  /**
   * Creates a chain. Rules that the lab cannot choose are copied from the first chain.
   * @throws CliError if the chain's file cannot be written, in which case nothing is left behind.
   */
  create(rules: LabRules, lesson?: ChainLesson): Chain {
    const name = this.#newName();
    const directory = join(this.#directory, name);
    const chain: Chain = { name, rules: { ...this.first.rules, ...rules, coins: rules.coins }, directory, lesson };
    makeOutDirectory(directory);
    try {
      if (lesson !== undefined) {
        writeOut(join(directory, LESSON_FILE), `${LESSON_NOTE}${lesson.name ? `Lesson: ${lesson.name}\n` : ''}`);
      }
      if (rules.outbound !== undefined) {
        writeOut(join(directory, SPARSE_FILE), `[network]\nmax_outbound = ${rules.outbound}\n`);
      }
      writeOut(join(directory, CHAIN_FILE), fileOf(chain));
    } catch (error) {
      this.remove(chain);
      throw error;
    }
    return chain;
  }

  /** The name of the chain that the user has chosen last, unless that is the first chain. */
  readLast(): string | undefined {
    const path = join(dirname(this.#directory), LAST_FILE);
    return existsSync(path) ? readFileSync(path, 'utf8').trim() : undefined;
  }

  /** A failure only causes a warning. */
  noteLast({ name, directory }: Chain): void {
    const path = join(dirname(this.#directory), LAST_FILE);
    try {
      if (directory === undefined) rmSync(path, { force: true });
      else writeOut(path, `${name}\n`);
    } catch (error) {
      this.#warn(`the next start cannot offer this chain: ${(error as Error).message}`);
    }
  }

  /** Returns the directories with the folders of a chain's added nodes. New folders go into the first. */
  parentsOfAdded({ directory }: Chain): [string, ...string[]] {
    // 2.1 stored the added nodes of every chain beside the first chain's data.
    return directory === undefined
      ? [dirname(this.#directory)]
      : [directory, ...this.#parents.map((one) => dirname(one))];
  }

  /** Deletes a chain and all its data. Does nothing for the first chain. */
  remove({ directory }: Chain): void {
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
  }

  /** Deletes the lesson's chains other than `kept`. A chain that cannot be deleted only causes a warning. */
  removeEarlierLessons(kept: Chain): void {
    for (const chain of this.read()) {
      if (chain.lesson === undefined || chain.directory === kept.directory) continue;
      try {
        this.remove(chain);
      } catch (error) {
        this.#warn(`the lesson's earlier chain cannot be deleted: ${(error as Error).message}`);
      }
    }
  }

  /**
   * Returns the cluster's nodes configured for this chain. Ports and node ids are unchanged.
   * @throws ConfigError
   */
  plan({ name, rules, directory }: Chain): readonly PlannedNode[] {
    if (directory === undefined) return this.#nodes;
    const ruleVariables = RULES.map((rule, i) => [RULE_SETTINGS[i]!.variable, String(rules[rule])]);
    const nodes = this.#nodes.map(({ configPath, env, config }) =>
      planNode(configPath, {
        ...env,
        ...Object.fromEntries(ruleVariables),
        ...coinVariables(rules.coins),
        // A lab chain may use retargeting, which is incompatible with fast blocks.
        MINICHAIN_BLOCKCHAIN_FAST_BLOCKS: 'false',
        MINICHAIN_NETWORK_NAME: name,
        MINICHAIN_NODE_DATA_DIR: join(directory, config.node.nodeId),
        // Clear the checkpoints, because they name blocks of the first chain.
        MINICHAIN_BLOCKCHAIN_CHECKPOINTS: '',
        // Run without members, because the members' stored votes refer to the first chain.
        MINICHAIN_MEMBERS_LIST: undefined,
        MINICHAIN_MEMBERS_FOLDER: undefined,
      }),
    );
    const planned = rules.outbound === undefined ? nodes : withOutbound(nodes, rules.outbound);
    return planned.map((node) => ({ ...node, chainFile: join(directory, CHAIN_FILE) }));
  }

  #namesIn(parent: string): string[] {
    try {
      return readdirSync(parent);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code !== 'ENOENT') this.#warn(`the chains of the lab cannot be read: ${message}`);
      return [];
    }
  }

  #readOne(directory: string): Chain | undefined {
    try {
      const { name, rules } = chainOf(readSettings(join(directory, CHAIN_FILE)));
      const sparse = join(directory, SPARSE_FILE);
      const outbound = existsSync(sparse) ? readSettings(sparse).network.maxOutbound : undefined;
      return { name, rules: { ...rules, outbound }, directory, lesson: readLesson(join(directory, LESSON_FILE)) };
    } catch (error) {
      this.#warn(`skipped a chain of the lab: ${(error as Error).message}`);
      return undefined;
    }
  }

  /**
   * Returns an unused chain name that contains the date and time, to the second. Names must be unique, because two
   * networks with the same name could merge.
   */
  #newName(): string {
    for (let ms = Date.now(); ; ms += 1_000) {
      const [date, time] = new Date(ms)
        .toISOString()
        .replaceAll(/[-:]|\..*/g, '')
        .split('T');
      const name = `lab-${date}-${time}`;
      if (!this.#parents.some((parent) => existsSync(join(parent, name)))) return name;
    }
  }
}

/** @throws ConfigError */
function readSettings(path: string): NodeConfig {
  return loadConfig({ path, env: { MINICHAIN_NODE_NODE_ID: 'node' } });
}

function readLesson(path: string): ChainLesson | undefined {
  return existsSync(path) ? { name: LESSON_NAME.exec(readFileSync(path, 'utf8'))?.[1] } : undefined;
}

function chainsIn(parent: string): string {
  return resolve(parent, 'chains');
}

export function coinVariables(coins: CoinRules | undefined): Record<string, string> {
  if (coins === undefined) return { MINICHAIN_COINS_ENABLED: 'false' };
  return {
    MINICHAIN_COINS_ENABLED: 'true',
    MINICHAIN_COINS_REWARD: formatAmount(coins.rewardCents),
    MINICHAIN_COINS_HALVING_INTERVAL: String(coins.halvingInterval),
    MINICHAIN_COINS_MATURITY: String(coins.maturity),
  };
}

function chainOf(config: NodeConfig): Pick<Chain, 'name' | 'rules'> {
  const { network, blockchain } = config;
  const rules = Object.fromEntries(RULES.map((rule) => [rule, blockchain[rule]])) as BlockRules;
  return { name: network.name, rules: { ...rules, coins: paramsOf(config).coins } };
}

function fileOf({ name, rules }: Chain): string {
  const lines = RULES.map((rule, i) => `${RULE_SETTINGS[i]!.key} = ${rules[rule]}`);
  return `# A chain that \`minichain lab new-chain\` made; \`minichain lab chain ${name}\` opens it.
# Its nodes' data is stored next to this file, and is valid only with these values.
[network]
name = "${name}"

[blockchain]
${lines.join('\n')}
${coinsSection(rules.coins)}`;
}
