// The commands that replace `minichain cluster`'s control of its nodes, for nodes that were started in another way.
import { formatAmount } from '../consensus/coins/amount.js';
import type { CoinRules } from '../consensus/coins/money.js';

type StartedBy = 'compose' | 'script' | undefined;
type Verb = 'kill' | 'stop' | 'start' | 'pause' | 'resume';

interface ChainRules {
  readonly difficulty?: number | undefined;
  readonly retargetInterval?: number | undefined;
  readonly targetSpacingSeconds?: number | undefined;
}

/** Opens Compose's network with coins, or creates it. It suits PowerShell and cmd too. */
export const COMPOSE_WITH_COINS = composeUp('coins');

export const START_LAB = 'docker compose up -d lab';

const COMPOSE_VERBS = { kill: 'kill', stop: 'stop', start: 'up -d', pause: 'pause', resume: 'unpause' };
const SIGNALS = { kill: 'KILL', stop: 'TERM', pause: 'STOP', resume: 'CONT' };

/** Returns undefined for a node that is not one of the three that Compose and the start scripts run. */
export function processCommand(startedBy: StartedBy, verb: Verb, nodeId: string): string | undefined {
  if (startedBy === undefined || !/^node-[1-3]$/.test(nodeId)) return undefined;
  const name = nodeId.replace('-', '');
  if (startedBy === 'compose') return `docker compose ${COMPOSE_VERBS[verb]} ${name}`;
  if (verb === 'start') return `scripts/start-${name}.sh`;
  return `pkill -${SIGNALS[verb]} -f 'start --config config/${name}.toml'`;
}

/** Returns undefined unless Compose runs the nodes. The chain is named after the time, so that it starts empty. */
export function newChainCommand(startedBy: StartedBy, rules: ChainRules, coins?: CoinRules): string | undefined {
  if (startedBy !== 'compose') return undefined;
  const variables = chainVariables(`chain-${Math.floor(Date.now() / 1_000).toString(36)}`, rules, coins);
  return `${variables} ${composeUp(coins ? 'coins' : 'chain')} node1 node2 node3`;
}

function chainVariables(name: string, rules: ChainRules, coins: CoinRules | undefined): string {
  const variables = Object.entries({
    CHAIN: name,
    MINICHAIN_BLOCKCHAIN_DIFFICULTY: rules.difficulty,
    RETARGET_INTERVAL: rules.retargetInterval,
    TARGET_SPACING: rules.targetSpacingSeconds,
    MINICHAIN_COINS_REWARD: coins && formatAmount(coins.rewardCents),
    MINICHAIN_COINS_HALVING_INTERVAL: coins?.halvingInterval,
    MINICHAIN_COINS_MATURITY: coins?.maturity,
  }).flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`]));
  return variables.join(' ');
}

function composeUp(overlay: 'coins' | 'chain'): string {
  return `docker compose${composeFiles(overlay)} up -d`;
}

function composeFiles(overlay: 'coins' | 'chain'): string {
  return ` -f docker-compose.yml -f deploy/compose.${overlay}.yml`;
}
