// Runs the client's light wallet in a terminal.
import type { WalletNode } from '../../client/light/wallet-node.js';
import { WalletWatch, type WalletReport } from '../../client/light/wallet-watch.js';
import { MinichainError } from '../../client/minichain-error.js';
import { isName } from '../../node/base/config/node-id.js';
import type { ClientOptions } from '../kit/ask/client-command.js';
import { fullHashOf } from '../kit/ask/resolve-hash.js';
import { CliError, EXIT } from '../kit/exit.js';
import { commandName } from '../kit/npm-parent.js';
import { printable, wrapped } from '../kit/output/format.js';
import { widthOf, type Terminal } from '../kit/output/terminal.js';
import { untilStopped } from '../kit/until-stopped.js';
import { namerOf } from '../kit/wallets/coin-network.js';
import { checkMeant, notePracticeWallets, readWallet } from '../kit/wallets/wallet-argument.js';
import { askedNodes } from './asked-nodes.js';
import { WalletLines } from './wallet-lines.js';

const CANNOT_CHECK = 'A light wallet cannot detect invented or spent coins, or what nodes hide.';

export interface WatchOptions extends Omit<ClientOptions, 'node'> {
  readonly ask?: readonly string[];
  readonly genesis?: string;
  readonly once?: boolean;
}

export async function watchWallet(text: string, options: WatchOptions, terminal: Terminal): Promise<void> {
  const { stderr } = terminal;
  const genesis = options.genesis === undefined ? undefined : fullHashOf(options.genesis, '--genesis');
  const asked = await askedNodes(options.ask ?? [], options, terminal);
  const nodeIds = asked.map(({ name }) => name).filter(isName);
  const wallet = await readWallet(text, { nodeIds });
  const nodes = new Map<string, WalletNode>();
  for (const { name, client } of asked) nodes.set(name, await client.call((api) => Promise.resolve(api)));

  const watch = await WalletWatch.open(wallet.key, nodes, { genesis }).catch((error: unknown) => {
    throw error instanceof MinichainError ? explain(error, options, terminal) : error;
  });
  const urls = new Map(asked.map(({ name, client }) => [name, client.url]));
  const nameOf = namerOf(wallet.isPractice ? [...nodeIds, text] : nodeIds);
  const lines = new WalletLines(terminal.stdout, { ...options, urls, nameOf });
  const begin = ({ items }: WalletReport): void => {
    checkMeant(wallet, items.length > 0, terminal);
    notePracticeWallets([wallet], terminal);
    stderr.write(wrapped(CANNOT_CHECK, widthOf(stderr)));
  };

  if (options.once) {
    const report = await watch.once(nodes);
    begin(report);
    lines.show(report);
    if (report.balanceCents !== null) return;
    throw new CliError('no node is up to date: try again, or name another with --ask', EXIT.unreachable);
  }
  await untilStopped(async (signal) => {
    let isFirst = true;
    for await (const report of watch.follow(nodes, signal)) {
      if (isFirst) begin(report);
      isFirst = false;
      lines.show(report);
    }
  }).finally(() => lines.end());
}

function explain({ code, detail }: MinichainError, { genesis }: WatchOptions, { env }: Terminal): CliError {
  const problem = printable(detail);
  if (code === 'no-coins') {
    const command = `${commandName(env)} lab new-chain --coins`;
    return new CliError(`${problem}. In a lab, start a chain that has them:\n  ${command}`, EXIT.failed);
  }
  if (code !== 'other-network') return new CliError(problem, code === 'unreachable' ? EXIT.unreachable : EXIT.failed);
  const advice = genesis === undefined ? 'Choose your network with --genesis HASH.' : 'Check --genesis and --ask.';
  return new CliError(`${problem}\n${advice}`, EXIT.failed);
}
