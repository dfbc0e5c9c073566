// The command for a further node on a machine where the default ports belong to a running one.
import { existsSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import type { NetworkView } from '../../client/answers.js';
import { ABSENT_MS } from '../../client/lab/lab-absence.js';
import { shellWord } from '../../common/text/shell-quote.js';
import { formatAmount } from '../../consensus/coins/amount.js';
import { isLoopback, parseAddress } from '../../node/base/config/address.js';
import { formatJoin, readJoin } from '../../node/base/config/join-text.js';
import { loadConfig } from '../../node/base/config/load-config.js';
import { urlOf } from '../../node/base/config/local-url.js';
import type { NodeConfig } from '../../node/base/config/node-config.js';
import { clusterUrlsOf } from '../kit/ask/client-command.js';
import { NodeClient } from '../kit/ask/node-client.js';
import { labsBeside } from '../kit/ask/survivors.js';
import { CliError, EXIT } from '../kit/exit.js';
import { commandName } from '../kit/npm-parent.js';
import type { Terminal } from '../kit/output/terminal.js';
import { tryListening } from '../kit/open/check-ports.js';

const MAX_TRIED_PORTS = 100;
const LIMIT = { timeoutMs: ABSENT_MS };

interface JoinFlags {
  readonly join: string;
  readonly open?: boolean | undefined;
}

/** Returns `minichain start` with free ports and a name of its own, or undefined if no ports nearby are free. */
export async function commandBeside(
  config: NodeConfig,
  { join, open }: JoinFlags,
  env: Terminal['env'],
): Promise<string | undefined> {
  const ports = await freePorts(config);
  if (ports === undefined) return undefined;
  const dataDir = env['MINICHAIN_NODE_DATA_DIR'];
  const variables = Object.entries({
    MINICHAIN_NODE_NODE_ID: env['MINICHAIN_NODE_NODE_ID'] || unusedName(),
    ...(dataDir && { MINICHAIN_NODE_DATA_DIR: dataDir }),
    MINICHAIN_NODE_HTTP_PORT: String(ports.httpPort),
    MINICHAIN_NODE_P2P_PORT: String(ports.p2pPort),
  });
  const text = shellWord(await completeJoin(join, config));
  const start = [commandName(env), 'start', ...(open ? ['--open'] : []), '--join', text].join(' ');
  if (process.platform !== 'win32') {
    return [...variables.map(([name, value]) => `${name}=${shellWord(value)}`), start].join(' ');
  }
  // A shell of its own leaves no variable behind that would redirect later commands.
  const script = `/c "${[...variables.map(([name, value]) => `set ${name}=${value}`), start].join('&& ')}"`;
  // PowerShell would end the script at the quotes around a path, unless --% stops its parsing.
  return start.includes('"') ? `cmd ${script}\nIn PowerShell:\n  cmd --% ${script}` : `cmd ${script}`;
}

/** @throws CliError if the ports are free only because a node of a running cluster is down. */
export async function checkNoClusterNeedsPorts(
  config: NodeConfig,
  flags: JoinFlags,
  env: Terminal['env'],
): Promise<void> {
  const [lab] = await labsBeside(urlOf(config), clusterUrlsOf({}));
  const running = lab?.cluster?.nodes.find(({ nodeId }) => nodeId === lab.nodeId);
  if (running === undefined) return;
  // A cluster's nodes have consecutive ports, for REST and for peers alike.
  const { httpPort, p2pPort } = config.node;
  const step = Number(URL.parse(running.url)?.port) - httpPort;
  const node = { ...config.node, httpPort: httpPort + step, p2pPort: p2pPort + step };
  const command = await commandBeside({ ...config, node }, flags, env);
  const advice = command === undefined ? '' : `\nTo start another node beside it, run:\n  ${command}`;
  throw new CliError(`a running cluster needs port ${httpPort} for a node that is down.${advice}`, EXIT.failed);
}

/** Skips the ports of the lab's stopped nodes, which could otherwise not start again. */
async function freePorts(config: NodeConfig): Promise<{ httpPort: number; p2pPort: number } | undefined> {
  const { node } = config;
  const lab = await new NodeClient(urlOf(config)).ask('GET /lab', {}, LIMIT).catch(() => undefined);
  const urls = [...(lab?.body.nodes ?? []), ...(lab?.body.cluster?.nodes.map(({ url }) => url) ?? [])];
  const reserved = new Set(urls.map((url) => Number(URL.parse(url)?.port)));
  for (let step = 1; step <= MAX_TRIED_PORTS && Math.max(node.httpPort, node.p2pPort) + step <= 65_535; step++) {
    const [httpPort, p2pPort] = [node.httpPort + step, node.p2pPort + step];
    const codes = await Promise.all([tryListening(node.httpHost, httpPort), tryListening(node.p2pHost, p2pPort)]);
    if (codes.every((code) => code === undefined) && !reserved.has(httpPort)) return { httpPort, p2pPort };
  }
  return undefined;
}

/** A cluster names its nodes node-1 and so on. A used folder may hold another chain, or belong to a running node. */
function unusedName(): string {
  let number = 1;
  while (existsSync(joinPath('data', `newcomer-${number}`))) number++;
  return `newcomer-${number}`;
}

/** Adds the network's rules to a bare address: those of the node there if they can be read, or else this command's. */
async function completeJoin(join: string, config: NodeConfig): Promise<string> {
  const { address, network } = readJoin(join)!;
  if (network !== undefined) return join;
  const running = await configAt(address, config).catch(() => undefined);
  return formatJoin(address, running ?? config);
}

/**
 * Returns the running node's rules, if the address leads to that node or to one of its peers on this machine.
 * @throws CliError, ConfigError
 */
async function configAt(address: string, config: NodeConfig): Promise<NodeConfig | undefined> {
  const { host, port } = parseAddress(address)!;
  if (!isLoopback(host)) return undefined;
  const client = new NodeClient(urlOf(config));
  const { peers } = (await client.ask('GET /peers', {}, LIMIT)).body;
  const ports = [config.node.p2pPort, ...peers.map((peer) => parseAddress(peer.address)?.port)];
  return ports.includes(port) ? configOf((await client.ask('GET /network', {}, LIMIT)).body) : undefined;
}

function configOf(view: NetworkView): NodeConfig {
  const { coins } = view;
  const settings = {
    NODE_NODE_ID: 'newcomer',
    NETWORK_NAME: view.network,
    BLOCKCHAIN_DIFFICULTY: view.difficulty,
    BLOCKCHAIN_RETARGET_INTERVAL: view.retargetInterval,
    BLOCKCHAIN_TARGET_SPACING_SECONDS: view.targetSpacingSeconds,
    BLOCKCHAIN_MAX_BLOCK_BYTES: view.maxBlockBytes,
    BLOCKCHAIN_FAST_BLOCKS: view.fastBlocks === true,
    ...(coins && {
      COINS_ENABLED: true,
      COINS_REWARD: formatAmount(coins.rewardCents),
      COINS_HALVING_INTERVAL: coins.halvingInterval,
      COINS_MATURITY: coins.maturity,
    }),
  };
  const variables = Object.entries(settings).map(([name, value]) => [`MINICHAIN_${name}`, String(value)] as const);
  return loadConfig({ env: Object.fromEntries(variables) });
}
