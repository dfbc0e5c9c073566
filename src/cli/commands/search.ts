import type { Command } from 'commander';
import type { ActivityItem, TransactionView } from '../../client/answers.js';
import { Joiner, type Joinable } from '../../log/client/history/joiner.js';
import { describePayment } from '../../client/payments/wallets.js';
import { namesIn, type NameOf } from '../kit/wallets/coin-network.js';
import { activityCommand, findWalletOn } from '../kit/wallets/find-wallet.js';
import { sumOf } from '../../consensus/coins/money.js';
import { formatAmount } from '../../consensus/coins/amount.js';
import '../../common/english.js';
import { describeState } from '../../common/chain-words/payment-state.js';
import { readPastedHash, readPastedHeight } from '../../common/text/pasted.js';
import { matcherOf, newestActivity, newestFirst, recordTextOf } from '../../common/text/search.js';
import { checkCurrent, staleOption, type StaleOptions } from '../kit/ask/check-current.js';
import { clientCommand, clientOf, wholeNumberArgument, type ClientOptions } from '../kit/ask/client-command.js';
import { CliError, EXIT } from '../kit/exit.js';
import { count, nodeName, plural, printable, table } from '../kit/output/format.js';
import { isTokenRefusal } from '../../client/minichain-error.js';
import { NodeBusyError, type NodeClient } from '../kit/ask/node-client.js';
import { newestEntries, newestSideBlocks, SEARCHED_BLOCKS, sideEntries } from '../kit/ask/search-texts.js';
import { shownText } from '../kit/output/shown-text.js';
import { widthOf, type Terminal } from '../kit/output/terminal.js';

const DEFAULT_HITS = 50;
const MAX_NUMBER = 1_000_000;
const MAX_ABOUT = 200;

interface SearchOptions extends ClientOptions, StaleOptions {
  readonly blocks: number;
  readonly limit: number;
}

interface Hit extends Pick<TransactionView, 'payer' | 'outputs'> {
  readonly kind: 'block' | 'entry' | 'payment' | 'reward';
  /** A block is `active` or `side`, as in `forks`. So is an entry that only a side block has. */
  readonly status: 'pending' | 'confirmed' | 'dropped' | 'active' | 'side';
  /** A block's hash or an entry's id. */
  readonly id: string;
  /** Height of the block, or of the block that contains the entry. Null if pending or dropped. */
  readonly height: number | null;
  /** The entry's text. Null for a block, a coinbase or a payment. */
  readonly data: string | null;
  readonly author?: string;
  readonly miner?: string;
}

interface Found {
  readonly hits: readonly Hit[];
  readonly blocks: number;
  /** The option that ended the search early; null if everything was searched. */
  readonly stoppedBy: 'blocks' | 'limit' | null;
  /** The key of the wallet whose activity is among the hits, if any. */
  readonly wallet?: string | undefined;
}

export function searchCommand(terminal: Terminal): Command {
  return clientCommand(
    'search',
    'find blocks, entries and payments by height, hash, author, text or wallet',
    'print the hits as JSON',
  )
    .argument(
      '<what>',
      'a height, a hash or id, the SHA-256 of a stamped file, the SHA256:... of an author, a wallet, or part of a text, in upper or lower case',
    )
    .option(
      '--blocks <n>',
      'how many of the newest blocks to search for texts and stamped files',
      wholeNumberArgument(0, MAX_NUMBER),
      SEARCHED_BLOCKS,
    )
    .option('--limit <n>', 'maximum number of hits', wholeNumberArgument(1, MAX_NUMBER), DEFAULT_HITS)
    .addOption(staleOption())
    .addHelpText(
      'after',
      '\nTexts and stamped files are searched in the mempool and the newest blocks, including side blocks.\nFor a wallet, rewards and payments of any age are added.\nExit code 1: nothing was found.\n\n' +
        'Examples:\n  minichain search contract\n  minichain search 812\n  minichain search 00008e01e0b92fd2 --blocks 100000\n' +
        "  minichain search hello --json | jq -r '.hits[].id'",
    )
    .action(async (what: string, options: SearchOptions) => {
      if (what.trim() === '') throw new CliError('the search text is empty: give something to search for', EXIT.usage);
      const client = clientOf(options, terminal);
      const wallet = await findWalletOn(client, what.trim());
      const find = (): Promise<Found> => search(client, what, wallet?.key, options);
      await checkCurrent(client, options, terminal, async () =>
        (await find()).hits.some(({ status }) => status !== 'side'),
      );
      const found = await find();
      const nameOf = await namesIn(client, options.json ? [] : found.hits, wallet?.isPractice ? [wallet.text] : []);
      const { stdout } = terminal;
      stdout.write(options.json ? `${JSON.stringify(found)}\n` : show(found, nameOf, widthOf(stdout)));
      const omission = omissionOf(found);
      if (found.hits.length === 0) {
        const nothing = `nothing found in the mempool and ${plural(found.blocks, 'block')}`;
        throw new CliError(omission === undefined ? nothing : `${nothing}; ${omission}`, EXIT.failed);
      }
      if (!options.json && found.hits.some(({ status }) => status === 'side')) {
        stdout.write('A side block is not on the active chain, so its entries do not count.\n');
      }
      if (omission !== undefined) terminal.stderr.write(`minichain: ${omission}\n`);
      // The table may shorten an id, and `tx` finds a dropped payment only by the whole one.
      if (wallet !== undefined && !options.json && found.hits.some(({ status }) => status === 'dropped')) {
        terminal.stderr.write(
          `To see why a payment was dropped, run:\n${activityCommand(wallet, options, terminal)}\n`,
        );
      }
    });
}

async function search(
  client: NodeClient,
  what: string,
  wallet: string | undefined,
  { blocks: maxBlocks, limit }: SearchOptions,
): Promise<Found> {
  const hits = new Map<string, Hit>();
  let hasMoreHits = false;
  const add = (hit: Hit | undefined): void => {
    if (hit === undefined || hits.has(hit.id)) return;
    if (hits.size < limit) hits.set(hit.id, hit);
    else hasMoreHits = true;
  };
  const height = readPastedHeight(what);
  if (height !== undefined) add(await findBlock(client, String(height)));
  const part = readPastedHash(what);
  if (part?.isWhole) {
    add(await findBlock(client, part.start));
    add(await findEntry(client, part.start));
  }
  const { matchesHash, matchesEntry } = matcherOf(what);
  const joiner = new Joiner<Joinable>();
  let read = 0;
  let hasReadAll = false;
  const pending = [{ search: what }, ...(wallet === undefined ? [] : [{ search: wallet }])];
  for await (const { entries, blocks, isLast } of newestEntries(client, maxBlocks, pending)) {
    for (const { hash, index, miner } of blocks) {
      if (matchesHash(hash)) add({ kind: 'block', status: 'active', id: hash, height: index, data: null, miner });
    }
    for (const { entry, block } of entries) {
      const { id, data, author = null } = entry;
      const hit = hitOf(entry, block === null ? 'pending' : 'confirmed', block?.index ?? null);
      if (matchesEntry(entry) || (wallet !== undefined && isParty(wallet, entry))) add(hit);
      if (data === null) continue;
      // The text can span two parts of a record. The hit is then the part that was read last, so places do not matter.
      for (const { record, data: text } of joiner.add({ id, data, author, height: 0, index: 0, time: 0 })) {
        if (record === undefined || record.ids.length === 1 || record.ids.some((one) => hits.has(one))) continue;
        if (matchesEntry({ id, data: text, salt: null })) add(hit);
      }
    }
    read += blocks.length;
    hasReadAll = isLast;
    if (hits.size >= limit) break;
  }
  const sides = hits.size < limit ? await newestSideBlocks(client, maxBlocks) : [];
  for (const { hash, height: at, miner } of sides.filter((side) => matchesHash(side.hash))) {
    add({ kind: 'block', status: 'side', id: hash, height: at, data: null, miner: miner ?? '' });
  }
  for await (const { entry, block } of sideEntries(client, sides)) {
    if (hasMoreHits) break;
    if (hits.has(entry.id) || !matchesEntry(entry)) continue;
    add((await findEntry(client, entry.id)) ?? hitOf(entry, 'side', block.index));
  }
  // One item more than the limit shows whether the list is complete.
  const activity = wallet === undefined ? [] : await activityOf(client, wallet, limit + 1);
  for (const { id, kind, status, block, recipients } of activity) {
    const known = hits.get(id);
    const place = { status, height: block?.index ?? null };
    // The activity was read last, so a payment may have been mined or dropped since it became a hit.
    if (known !== undefined) hits.set(id, { ...known, ...place });
    else if (hits.size >= limit) hasMoreHits = true;
    else add(kind === 'reward' ? { kind, ...place, id, data: null, outputs: recipients } : await findEntry(client, id));
  }
  const isCut = hasMoreHits || (!hasReadAll && hits.size >= limit);
  const stoppedBy = isCut ? 'limit' : hasReadAll ? null : 'blocks';
  const found = { hits: [...hits.values()], blocks: read, stoppedBy } as const;
  return activity.length === 0 ? found : { ...found, hits: found.hits.toSorted(newestFirst), wallet };
}

function activityOf(client: NodeClient, key: string, limit: number): Promise<ActivityItem[]> {
  return newestActivity(
    async (query) => (await client.ask('GET /wallets/:key/activity', { params: { key }, query })).body,
    limit,
  );
}

/** Describes what a partial search left out, and how to search the rest. */
function omissionOf({ hits, blocks, stoppedBy, wallet }: Found): string | undefined {
  if (stoppedBy === null) return undefined;
  if (stoppedBy === 'limit') return `the search stopped at ${plural(hits.length, 'hit')}: raise --limit to see more`;
  const what = wallet === undefined ? '' : ' for texts';
  return `only the newest ${plural(blocks, 'block')} ${blocks === 1 ? 'was' : 'were'} searched${what}: raise --blocks to search older ones`;
}

async function findBlock(client: NodeClient, id: string): Promise<Hit | undefined> {
  const block = await unlessMissing(client.ask('GET /blocks/:id', { params: { id } }));
  if (block === undefined) return undefined;
  const status = block.confirmations === 0 ? 'side' : 'active';
  return { kind: 'block', status, id: block.hash, height: block.index, data: null, miner: block.miner };
}

async function findEntry(client: NodeClient, id: string): Promise<Hit | undefined> {
  const entry = await unlessMissing(client.ask('GET /transactions/:id', { params: { id } }));
  return entry && hitOf(entry, entry.status, entry.block?.index ?? null);
}

function isParty(key: string, { payer, outputs = [] }: TransactionView): boolean {
  return payer !== undefined && (payer === key || outputs.some(({ owner }) => owner === key));
}

function hitOf(
  { id, kind, data, author, payer, outputs }: TransactionView,
  status: Hit['status'],
  height: number | null,
): Hit {
  if (kind === 'payment') return { kind, status, id, height, data, payer, outputs };
  if (outputs !== undefined) return { kind: 'reward', status, id, height, data, outputs };
  return { kind: 'entry', status, id, height, data, ...(author === undefined ? {} : { author }) };
}

/** Returns the response body, or undefined if the node does not have the item. */
async function unlessMissing<T>(answer: Promise<{ readonly body: T }>): Promise<T | undefined> {
  try {
    return (await answer).body;
  } catch (error) {
    const isAnswer = error instanceof CliError && !(error instanceof NodeBusyError) && error.exitCode === EXIT.failed;
    if (isAnswer && !isTokenRefusal(error.cause)) return undefined;
    throw error;
  }
}

function show({ hits, blocks, stoppedBy, wallet }: Found, nameOf: NameOf, width: number): string {
  if (hits.length === 0) return '';
  const rows = hits.map((hit) => [hit.kind, placeOf(hit), printable(hit.id), aboutOf(hit, nameOf)]);
  const fit = { width, cuts: { id: 'middle', about: 'end' }, drops: ['kind'] } as const;
  const listed = table([['kind', 'block', 'id', 'about'], ...rows], fit);
  if (stoppedBy === 'limit') return `${listed}${plural(hits.length, 'hit')}\n`;
  const activity = wallet === undefined ? '' : "the wallet's activity, ";
  return `${listed}${plural(hits.length, 'hit')}; ${activity}the mempool and ${plural(blocks, 'block')} were read\n`;
}

function placeOf({ status, height }: Hit): string {
  if (status === 'side') return `${count(height ?? 0)} (side)`;
  return status === 'pending' || status === 'dropped' ? describeState({ status }).label : count(height ?? 0);
}

function aboutOf(hit: Hit, nameOf: NameOf): string {
  const { kind, data, author, miner, outputs = [] } = hit;
  if (kind === 'reward') return `reward → ${nameOf(outputs[0]?.owner ?? '')} ${formatAmount(sumOf(outputs))}`;
  if (kind === 'payment') return printable(describePayment(hit, nameOf), MAX_ABOUT);
  if (data !== null) return printable(recordTextOf(data) ?? shownText({ data, author }), MAX_ABOUT);
  return miner === undefined ? 'a coinbase' : `mined by ${nodeName(miner)}`;
}
