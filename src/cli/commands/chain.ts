import type { Command } from 'commander';
import type { BlockView, ChainPage, StoredBlock, TransactionView } from '../../client/answers.js';
import { loadNames, namesIn, type NameOf } from '../kit/wallets/coin-network.js';
import { showFlow } from '../coins/show-coins.js';
import { contentsOf, describeContents } from '../../common/chain-words/contents.js';
import { readPastedHash, readPastedHeight } from '../../common/text/pasted.js';
import { cutEnd, padEnd, padStart } from '../kit/output/cells.js';
import { checkCurrent, staleOption, warnIfBehind, type StaleOptions } from '../kit/ask/check-current.js';
import { clientCommand, clientOf, print, wholeNumberArgument, type ClientOptions } from '../kit/ask/client-command.js';
import { CliError, EXIT } from '../kit/exit.js';
import { bytes, count, depth, moment, pairs, plural, printable, shortHash, table } from '../kit/output/format.js';
import { ChainFollower } from '../live/follow-chain.js';
import { onChange } from '../live/on-change.js';
import { untilStopped } from '../kit/until-stopped.js';
import type { Answer, NodeClient } from '../kit/ask/node-client.js';
import { resolveHash, warnOfLeadingZeros } from '../kit/ask/resolve-hash.js';
import { summaryOf } from '../kit/output/shown-text.js';
import { widthOf, type Terminal } from '../kit/output/terminal.js';

const MAX_MINER = 20;
const MAX_NAME = 64;
const DEFAULT_LIMIT = 20;
const FOLLOW_PAUSE_MS = 100;
/** Column widths for --follow, chosen to fit typical values. */
const FOLLOW_WIDTHS = { height: 9, miner: 10, entries: 7, contents: 11 };

interface ChainOptions extends ClientOptions {
  readonly from?: number;
  readonly limit: number;
  readonly follow?: boolean;
}

export function chainCommand(terminal: Terminal): Command {
  return clientCommand('chain', 'list the blocks of the active chain, by default the newest')
    .option('--from <height>', 'first height to list', wholeNumberArgument(0, Number.MAX_SAFE_INTEGER))
    .option('--limit <n>', 'maximum number of blocks, up to 1000', wholeNumberArgument(1, 1000), DEFAULT_LIMIT)
    .option('--follow', 'keep printing new blocks until Ctrl-C; with --json, one line per block')
    .addHelpText(
      'after',
      '\nExamples:\n  minichain chain --limit 5\n  minichain chain --from 0 --json | jq .length\n  minichain chain --follow\n' +
        "  minichain chain --follow --json | jq -r '.transactions[].data // empty'",
    )
    .action(async (options: ChainOptions) => {
      const client = clientOf(options, terminal);
      const { from, limit } = options;
      const answer = await client.ask('GET /chain', { query: { from, limit } });
      await warnIfBehind(client, terminal);
      if (options.follow) return followChain(client, options, terminal, answer.body);
      const nameOf = await namesIn(
        client,
        options.json ? [] : answer.body.blocks.flatMap(({ transactions }) => transactions),
      );
      print(terminal, options, answer, (page) => showChain(page, nameOf, widthOf(terminal.stdout)));
    });
}

export function blockCommand(terminal: Terminal): Command {
  return clientCommand('block', 'show one block with its transactions')
    .argument(
      '<height|hash>',
      'height on the active chain, or the hash of any stored block; its zeros and the next few digits are enough',
    )
    .addOption(staleOption())
    .addHelpText(
      'after',
      '\nExamples:\n  minichain block 0\n  minichain block 00008e01…0548\n  minichain block 12 --json',
    )
    .action(async (given: string, options: ClientOptions & StaleOptions) => {
      const client = clientOf(options, terminal);
      const silent = { stderr: { write: (): void => {} } };
      await checkCurrent(client, options, terminal, () => findBlock(client, given, silent).then(() => true));
      const answer = await findBlock(client, given, terminal);
      const nameOf = await namesIn(client, options.json ? [] : answer.body.transactions);
      print(terminal, options, answer, (block) => showBlock(block, nameOf, widthOf(terminal.stdout)));
    });
}

/**
 * Finds a block by height or hash. If `given` could be either a height or a hash prefix, and a block exists at that
 * height, returns that block.
 * @throws CliError as `resolveHash` does.
 */
async function findBlock(
  client: NodeClient,
  given: string,
  terminal: Pick<Terminal, 'stderr'>,
): Promise<Answer<StoredBlock>> {
  const byId = (id: number | string): Promise<Answer<StoredBlock>> => client.ask('GET /blocks/:id', { params: { id } });
  const height = readPastedHeight(given);
  if (height === undefined) return byId(await resolveHash(client, given, 'block'));
  const part = readPastedHash(given);
  if (part === undefined) return byId(height);
  const { height: tip, difficulty } = (await client.ask('GET /status', {})).body;
  // Block hashes begin with zeros, so digits without enough leading zeros can only be a height.
  const canBeHash = part.start.startsWith('0'.repeat(Math.floor(difficulty)));
  const hash = canBeHash ? await onlyBlockHash(client, given) : undefined;
  if (hash === undefined) {
    warnOfLeadingZeros(part.start, terminal);
    return byId(height);
  }
  if (height > tip) return byId(hash);
  terminal.stderr.write(
    `minichain: this is block ${count(height)}; the hash ${shortHash(hash)} begins with these digits too\n`,
  );
  return byId(height);
}

/** Returns undefined unless exactly one recent block's hash has these digits. */
function onlyBlockHash(client: NodeClient, digits: string): Promise<string | undefined> {
  return resolveHash(client, digits, 'block').catch((error: unknown) => {
    if (error instanceof CliError && error.exitCode === EXIT.failed) return undefined;
    throw error;
  });
}

async function followChain(
  client: NodeClient,
  { json = false }: ChainOptions,
  terminal: Terminal,
  { blocks, from, length }: ChainPage,
): Promise<void> {
  const { stdout } = terminal;
  const nameOf = await loadNames(client);
  const hasCoins = !json && (await client.ask('GET /network', {})).body.coins !== undefined;
  const write = (block: BlockView): void => {
    stdout.write(json ? `${JSON.stringify(block)}\n` : `${lineOf(block, hasCoins, nameOf, widthOf(stdout))}\n`);
  };
  for (const block of blocks) write(block);
  const left = (low: number, high: number): void => {
    const what = low === high ? `block ${count(low)} has` : `blocks ${count(low)} to ${count(high)} have`;
    if (!json) stdout.write(`reorganisation: ${what} left the chain\n`);
  };
  const start = blocks.length === 0 ? Math.max(from, length) : from + blocks.length;
  const follower = new ChainFollower(client, { block: write, left }, { shown: blocks, start });
  await untilStopped((signal) =>
    onChange({
      client,
      terminal,
      signal,
      isRelevant: ({ type }) => type === 'tip',
      refresh: () => follower.advance(),
      pauseMs: FOLLOW_PAUSE_MS,
    }),
  );
}

/** Formats one block as a line. The columns have fixed widths because later blocks are not known yet. */
function lineOf(block: BlockView, hasCoins: boolean, nameOf: NameOf, width: number): string {
  const contents = contentsOf(block.transactions);
  const cells = [
    padStart(count(block.index), FOLLOW_WIDTHS.height),
    width === Infinity ? printable(block.hash) : shortHash(block.hash),
    moment(block.timestamp),
    padEnd(printable(block.miner, MAX_MINER), FOLLOW_WIDTHS.miner),
    hasCoins
      ? padEnd(describeContents(contents, 'empty'), FOLLOW_WIDTHS.contents)
      : padStart(count(contents.entries), FOLLOW_WIDTHS.entries),
    previewOf(block, nameOf),
  ];
  return cutEnd(cells.join('  ').trimEnd(), width);
}

function showChain({ length, blocks }: ChainPage, nameOf: NameOf, width: number): string {
  const hasPayments = blocks.some((block) => paymentsOf(block).length > 0);
  const rows = blocks.map((block) => [
    block.index,
    printable(block.hash),
    moment(block.timestamp),
    printable(block.miner, MAX_MINER),
    contentsOf(block.transactions).entries,
    ...(hasPayments ? [paymentsOf(block).length] : []),
    previewOf(block, nameOf),
  ]);
  const preview = hasPayments ? 'first payment or entry' : 'first entry';
  const heading = ['height', 'hash', 'time', 'miner', 'entries', ...(hasPayments ? ['payments'] : []), preview];
  const fit = {
    width,
    cuts: { hash: 'middle', [preview]: 'end', miner: 'end' },
    drops: hasPayments ? ['time', preview, 'miner'] : [preview, 'time', 'miner'],
  } as const;
  const listed = blocks.length > 0 ? table([heading, ...rows], fit) : 'no blocks from that height on\n';
  return `${listed}${plural(length, 'block')} in total\n`;
}

function showBlock(block: StoredBlock, nameOf: NameOf, width: number): string {
  const { confirmations, final } = block;
  const facts = pairs(
    [
      ['height', count(block.index)],
      ['hash', printable(block.hash)],
      ['previous', printable(block.previousHash)],
      ['merkle root', printable(block.merkleRoot)],
      ['time', moment(block.timestamp)],
      ['miner', printable(block.miner, MAX_NAME)],
      ['difficulty', `${block.difficulty} (bits ${printable(block.bits)})`],
      ['nonce', count(block.nonce)],
      ['size', bytes(block.size)],
      ['confirmed', confirmations === 0 ? 'no: it is not on the active chain' : depth(confirmations, final)],
    ],
    width,
  );
  // The lines are already long, so the author column appears only if an entry is signed.
  const hasAuthors = block.transactions.some(({ author }) => author !== undefined);
  const rows = block.transactions.map((transaction) => [
    printable(transaction.id),
    transaction.kind,
    ...(hasAuthors ? [printable(transaction.author ?? '', MAX_NAME)] : []),
    summaryOf(transaction, nameOf),
  ]);
  const heading = ['transaction', 'kind', ...(hasAuthors ? ['author'] : []), 'data'];
  const fit = {
    width,
    cuts: { transaction: 'middle', author: 'fingerprint', data: 'end' },
    drops: ['author', 'kind'],
  } as const;
  const flows = paymentsOf(block).map(
    (payment) => `\npayment ${printable(payment.id)}\n${showFlow(payment, nameOf, width)}`,
  );
  return `${facts}\n${table([heading, ...rows], fit)}${flows.join('')}`;
}

function previewOf(block: BlockView, nameOf: NameOf): string {
  const first = block.transactions.find(({ kind }) => kind !== 'coinbase');
  return first === undefined ? '' : summaryOf(first, nameOf);
}

function paymentsOf({ transactions }: BlockView): TransactionView[] {
  return transactions.filter(({ kind }) => kind === 'payment');
}
