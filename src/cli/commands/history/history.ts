import { Option, type Command } from 'commander';
import type { MinichainError } from '../../../client/minichain-error.js';
import { canonicalQuery, problemOfQuery, type HistoryQuery } from '../../../consensus/history/query.js';
import {
  clientCommand,
  clientOf,
  wholeNumberArgument,
  type ClientOptions,
  directoryArgument,
} from '../../ask/client-command.js';
import { reasonOf, type NodeClient } from '../../ask/node-client.js';
import { CliError, EXIT } from '../../exit.js';
import { untilStopped } from '../../live/until-stopped.js';
import { printable, wrapped } from '../../output/format.js';
import { widthOf, type Terminal } from '../../output/terminal.js';
import { fingerprintsOf, memberKeys, type NamedKey } from './authors.js';
import { csvFormat, jsonLinesFormat, tableFormat, type Format } from './formats.js';
import { proveHistory } from './prove.js';
import { timeArgument, utcTime } from './time-argument.js';

const MAX_LIMIT = 1_000_000_000;
const PAGE_ENTRIES = 1_000;

interface Options extends ClientOptions {
  readonly author?: readonly string[];
  readonly since?: number;
  readonly until?: number;
  readonly follow?: boolean;
  readonly final?: boolean;
  readonly limit?: number;
  readonly csv?: boolean;
  readonly prove?: string;
  readonly timeout?: number;
}

interface Listing {
  readonly client: NodeClient;
  readonly query: HistoryQuery;
  readonly format: Format;
  readonly options: Options;
  readonly terminal: Terminal;
}

export function historyCommand(terminal: Terminal): Command {
  const time = (text: string): number => timeArgument(text);
  return clientCommand('history', 'list the entries of a key or an author, oldest first', 'print JSON Lines')
    .argument('[key]', 'the "key" field of the entries; optional with --author')
    .option(
      '--author <who>',
      'only entries signed by this fingerprint, public key file or member; may be repeated',
      (author: string, earlier: string[] | undefined) => [...(earlier ?? []), author],
    )
    .option('--since <time>', 'only entries at or after this time', time)
    .option('--until <time>', 'only entries before this time', time)
    .option('--final', 'only final entries')
    .option('--follow', 'keep printing new entries until Ctrl-C')
    .option('--limit <n>', 'stop after this many entries', wholeNumberArgument(1, MAX_LIMIT))
    .addOption(new Option('--csv', 'print CSV that is safe to open in a spreadsheet').conflicts('json'))
    .addOption(
      new Option(
        '--prove <folder>',
        "write the history into a new folder, with the members' signatures that it is complete; the query becomes permanently public",
      )
        .argParser(directoryArgument)
        .conflicts(['follow', 'limit', 'csv']),
    )
    .option(
      '--timeout <seconds>',
      'how long --prove waits for the members (default: 60)',
      wholeNumberArgument(1, 86_400),
    )
    .addHelpText(
      'after',
      '\nTimes are block times, in UTC unless they name a zone: 2026-03-01 (at 00:00),\n' +
        '"2026-03-01 14:30", 2026-03-01T14:30+01:00, today, yesterday, 90m, 2h or 7d.\n' +
        'Exit code 1: no entry matches. With --prove, an empty history is a success.\n\n' +
        'Examples:\n  minichain history shipment/4711\n  minichain history shipment/4711 --follow --final --json\n' +
        '  minichain history shipment/4711 --prove shipment-4711\n' +
        '  minichain history --author acme --since 2026-03-01 --csv > acme.csv',
    )
    .action(async (key: string | undefined, options: Options) => {
      if (key === undefined && options.author === undefined) {
        throw new CliError('name a key, or an author with --author', EXIT.usage);
      }
      if (options.prove === '') throw new CliError('--prove takes the name of a new folder', EXIT.usage);
      if (options.timeout !== undefined && options.prove === undefined)
        throw new CliError('--timeout requires --prove', EXIT.usage);
      const client = clientOf(options, terminal);
      const members = await memberKeys(client);
      const query = await queryOf(key, options, members, terminal);
      if (options.prove !== undefined) return proveHistory(client, query, options.prove, terminal, options);
      const listing = { client, query, format: formatOf(options, members, terminal), options, terminal };
      // Ctrl-C is the normal way to end --follow, so it counts as success there. Without --follow it counts as a
      // failure, because the output is incomplete.
      await (options.follow ? untilStopped((signal) => list(listing, signal)) : list(listing));
    });
}

async function queryOf(
  key: string | undefined,
  { author = [], since, until }: Options,
  members: readonly NamedKey[],
  { stdin }: Terminal,
): Promise<HistoryQuery> {
  const authors = await Promise.all(author.map((one) => fingerprintsOf(one, members, stdin)));
  const query = canonicalQuery({ key, authors: authors.flat(), since, until });
  const problem = problemOfQuery(query);
  if (problem !== undefined) throw new CliError(problem, EXIT.usage);
  return query;
}

function formatOf({ json, csv }: Options, members: readonly NamedKey[], { stdout }: Terminal): Format {
  if (json) return jsonLinesFormat();
  return csv ? csvFormat(stdout) : tableFormat(stdout, members);
}

async function list({ client, query, format, options, terminal }: Listing, signal?: AbortSignal): Promise<void> {
  const { follow = false, final = false, limit = Infinity } = options;
  const { stdout, stderr } = terminal;
  const note = (text: string): unknown => stderr.write(wrapped(text, widthOf(stderr)));
  let reportedCode: string | undefined;
  const onRetry = (error: MinichainError): void => {
    if (error.code === reportedCode) return;
    reportedCode = error.code;
    const isIndexing = error.code === 'history-indexing';
    note(isIndexing ? `Waiting for the node: ${printable(error.detail)}` : `Trying again: ${reasonOf(error)}`);
  };
  const range = rangeOf(query);
  if (range !== '') note(`Entries ${range}.`);
  if (follow && stderr.isTTY) note('Following the history. Press Ctrl-C to stop.');
  let rows = 0;
  await client.call(async (api) => {
    const pageSize = Math.min(limit, PAGE_ENTRIES);
    for await (const item of api.history(query, { follow, final, pageSize, signal, onRetry })) {
      reportedCode = undefined;
      if (item.type === 'undone') {
        await stdout.write(format.undone(item.height));
        continue;
      }
      await stdout.write((rows === 0 ? format.heading : '') + format.row(item.entry));
      if (++rows === limit) return;
    }
  });
  if (rows > 0 || follow) return;
  if (options.csv) stdout.write(format.heading);
  throw new CliError(emptyText(query, final), EXIT.failed);
}

function rangeOf({ since, until }: HistoryQuery): string {
  return [
    ...(since === undefined ? [] : [`from ${utcTime(since)} UTC`]),
    ...(until === undefined ? [] : [`before ${utcTime(until)} UTC`]),
  ].join(' and ');
}

function emptyText({ key }: HistoryQuery, isFinalOnly: boolean): string {
  const none = `no ${isFinalOnly ? 'final entry' : 'entry in a block'} matches`;
  if (key === undefined) return none;
  return `${none}; an entry has this key if it is a JSON object with "key":${printable(JSON.stringify(key))}`;
}
