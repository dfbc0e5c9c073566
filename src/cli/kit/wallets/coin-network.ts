import type { LabView, TransactionView } from '../../../client/answers.js';
import { walletNamer } from '../../../client/payments/wallets.js';
import { shellWord } from '../../../common/text/shell-quote.js';
import { START_LAB } from '../../../common/chain-words/without-cluster.js';
import type { CoinRules } from '../../../consensus/coins/money.js';
import type { NodeClient } from '../ask/node-client.js';
import { CliError, EXIT } from '../exit.js';
import { commandName } from '../npm-parent.js';
import { nodeName, printable } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';

export interface CoinNetwork {
  readonly genesis: string;
  readonly rules: CoinRules;
  readonly nodeIds: readonly string[];
}

/** Returns the name of a key's wallet, or the shortened key. The result is safe to print. */
export type NameOf = (key: string) => string;

/** @throws CliError if the network has no coins. */
export async function coinNetworkOf(client: NodeClient, { env }: Terminal): Promise<CoinNetwork> {
  const { genesis, coins } = (await client.ask('GET /network', {})).body;
  if (coins !== undefined) return { genesis, rules: coins, nodeIds: await nodeIdsOf(client) };
  const lab = await client.ask('GET /lab', {}).then(
    ({ body }) => body,
    () => undefined,
  );
  throw new CliError(`this network has no coins. ${wayToCoins(lab, commandName(env))}`, EXIT.failed);
}

/** Prefers a chain on which the user may have mined coins before, because that of `lab new-chain` is empty. */
function wayToCoins(lab: LabView | undefined, minichain: string): string {
  if (lab?.isLabDown) return `Only the lab can switch chains. In the project's folder, run:\n  ${START_LAB}`;
  const kept = (lab?.chains ?? []).filter(({ coins, lesson }) => coins !== undefined && lesson === undefined);
  if (kept.length === 0 && lab?.startedBy === 'compose' && lab.cluster !== null) {
    return `Start a chain that has them:\n  ${minichain} lab new-chain --coins`;
  }
  if (kept.length === 0) return `Stop the nodes, and add --coins:\n  ${minichain} cluster --coins`;
  return [
    'Switch to a chain that has them:',
    ...kept.map(({ name }) => `  ${minichain} lab chain ${shellWord(printable(name))}`),
    ...(lab?.startedBy === 'compose' ? [] : ['If you mined yours under `cluster --coins`, start that cluster again.']),
  ].join('\n');
}

/** @param names are recognised besides the fixed cast and the ids of the node and its peers. */
export async function loadNames(client: NodeClient, names: readonly string[] = []): Promise<NameOf> {
  // Keys are worth showing even without their names.
  const nodeIds = await nodeIdsOf(client).catch(() => []);
  return namerOf([...nodeIds, ...names]);
}

/** Like `loadNames`, and also recognises the miners. Makes no request unless a transaction has outputs. */
export async function namesIn(
  client: NodeClient,
  transactions: readonly Pick<TransactionView, 'outputs' | 'miner'>[],
  names: readonly string[] = [],
): Promise<NameOf> {
  if (transactions.every(({ outputs }) => outputs === undefined)) return nodeName;
  return loadNames(client, [...names, ...transactions.flatMap(({ miner }) => miner ?? [])]);
}

export function namerOf(names: readonly string[]): NameOf {
  const nameOf = walletNamer(names);
  return (key) => nodeName(nameOf(key));
}

export async function nodeIdsOf(client: NodeClient): Promise<string[]> {
  const [status, peers] = await Promise.all([client.ask('GET /status', {}), client.ask('GET /peers', {})]);
  return [status.body.nodeId, ...peers.body.peers.flatMap(({ id }) => id ?? [])];
}
