import { Option, type Command } from 'commander';
import { canonicalQuery, problemOfQuery, type HistoryQuery } from '../../../consensus/history/query.js';
import { AuthorNames } from '../../../../consensus/proofs/author-names.js';
import { checkCurrent, staleOption, warnIfBehind, type StaleOptions } from '../../../../cli/kit/ask/check-current.js';
import {
  clientCommand,
  clientOf,
  wholeNumberArgument,
  type ClientOptions,
  directoryArgument,
} from '../../../../cli/kit/ask/client-command.js';
import { Deadline } from '../../../../cli/kit/ask/deadline.js';
import type { NodeClient } from '../../../../cli/kit/ask/node-client.js';
import { activityCommand, findWalletOn } from '../../../../cli/kit/wallets/find-wallet.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { NAMES_HELP, readListFile } from '../../../../cli/kit/files/signers-file.js';
import { untilStopped } from '../../../../cli/kit/until-stopped.js';
import type { Terminal } from '../../../../cli/kit/output/terminal.js';
import { StoredRecords, privatePaths } from '../../private/stored-records.js';
import { singleInput } from '../../../../cli/kit/unused-input.js';
import { fingerprintsOf, memberKeys, type KnownAuthors } from './authors.js';
import { openCursorFile } from './cursor-file.js';
import { csvFormat, jsonLinesFormat, tableFormat, type Format } from './formats.js';
import { Listing, type ListOptions } from './list.js';
import { proveHistory } from './prove.js';
import { timeArgument } from './time-argument.js';

const MAX_LIMIT = 1_000_000_000;

interface Options extends ClientOptions, ListOptions, StaleOptions {
  readonly author?: readonly string[];
  readonly since?: number;
  readonly until?: number;
  readonly all?: boolean;
  readonly cursor?: string;
  readonly names?: string;
  readonly private?: readonly string[];
  readonly prove?: string;
  readonly timeout?: number;
}

export function historyCommand(terminal: Terminal): Command {
  const time = (text: string): number => timeArgument(text);
  return clientCommand('history', 'list the entries of a key or an author, oldest first', 'print JSON Lines')
    .argument('[key]', 'the "key" field of the entries; optional with --author')
    .addOption(new Option('--all', 'list all entries, whatever their key or author').conflicts('author'))
    .option(
      '--author <who>',
      'only entries signed by this fingerprint, public key file, member or name from --names; may be repeated',
      (author: string, earlier: string[] | undefined) => [...(earlier ?? []), author],
    )
    .option('--names <file>', NAMES_HELP, singleInput)
    .option('--since <time>', 'only entries at or after this time', time)
    .option('--until <time>', 'only entries before this time', time)
    .option('--final', 'only final entries')
    .option('--follow', 'keep printing new entries until Ctrl-C')
    .addOption(new Option('--newest', 'list the newest entries first').conflicts(['follow', 'cursor', 'prove']))
    .option('--join', 'print the records inside envelopes, with their parts joined and decoded')
    .addOption(
      new Option(
        '--private <path>',
        "with --join: read private records from the node's node.private_dir, or a file; may be repeated",
      )
        .argParser(privatePaths)
        .conflicts(['follow', 'prove']),
    )
    .option('--cursor <file>', 'continue where the last run with this file ended, and update the file', singleInput)
    .option('--limit <n>', 'stop after this many entries', wholeNumberArgument(1, MAX_LIMIT))
    .addOption(new Option('--csv', 'print CSV that is safe to open in a spreadsheet').conflicts('json'))
    .addOption(
      new Option(
        '--prove <path>',
        "write the history into a new .zip file or folder, with the members' signatures that it is complete; the query becomes permanently public",
      )
        .argParser(directoryArgument)
        .conflicts(['follow', 'limit', 'csv', 'join', 'cursor']),
    )
    .option(
      '--timeout <seconds>',
      'how long --prove waits for the members in total (default: 60 for each part of the proof)',
      wholeNumberArgument(1, 86_400),
    )
    .addOption(staleOption().conflicts('prove'))
    .addHelpText(
      'after',
      '\nTimes are block times, in UTC unless they name a zone: 2026-03-01 (at 00:00),\n' +
        '"2026-03-01 14:30", 2026-03-01T14:30+01:00, today, yesterday, 90m, 2h or 7d.\n' +
        'Exit code 1: no entry matches. With --prove or --cursor, that is a success.\n\n' +
        'Examples:\n  minichain history shipment/4711\n  minichain history shipment/4711 --follow --final --json\n' +
        '  minichain history shipment/4711 --newest --limit 1\n' +
        '  minichain history shipment/4711 --prove shipment-4711.zip\n' +
        '  minichain history case/7 --join --private private/\n' +
        '  minichain history --all --join --json --cursor log.cursor >> log.jsonl\n' +
        '  minichain history --author acme --since 2026-03-01 --csv > acme.csv',
    )
    .action((key: string | undefined, options: Options) => runHistory(key, options, terminal));
}

async function runHistory(key: string | undefined, options: Options, terminal: Terminal): Promise<void> {
  checkOptions(key, options);
  const { names, cursor, json, timeout, join = false } = options;
  const client = clientOf(options, terminal);
  const namesFile = names === undefined ? undefined : await readListFile(names, terminal);
  const deadline = new Deadline((timeout ?? Infinity) * 1_000);
  const genesis = async (): Promise<string> => (await client.call((api) => api.status(deadline.request()))).genesis;
  const listed = namesFile === undefined ? undefined : new AuthorNames(namesFile, await genesis());
  const authors = { ...(await memberKeys(client, deadline.request())), listed };
  const query = await queryOf(key, options, authors, terminal);
  if (options.prove !== undefined) {
    const timeoutMs = timeout === undefined ? undefined : deadline.leftMs;
    return proveHistory(client, query, options.prove, terminal, { json, timeoutMs });
  }
  // With --follow or --cursor, the entries that the node lacks are printed later.
  await (options.follow || cursor !== undefined
    ? warnIfBehind(client, terminal)
    : checkCurrent(client, options, terminal));
  const cursorFile = cursor === undefined ? undefined : await openCursorFile(cursor, await genesis(), query, join);
  // Joining hides the envelope's keys. A table of one key does not need them.
  const hasKeys = options.csv ? (cursorFile?.hasKeysColumn ?? join) : join && key === undefined;
  const texts = options.private && {
    height: (await client.call((api) => api.status())).height,
    records: await StoredRecords.scan(options.private, key, terminal),
  };
  const format = formatOf(options, authors, hasKeys, terminal);
  const hintIfEmpty = (): Promise<string> => walletHint(client, key, options, terminal);
  const plan = { ...options, query, texts, cursorFile, format, hintIfEmpty };
  const list = (signal?: AbortSignal): Promise<void> =>
    client.call((api) => new Listing(api, { ...plan, signal }, terminal).run());
  // Ctrl-C is the normal way to end --follow, so it counts as success there. Without --follow it counts as a failure,
  // because the output is incomplete.
  await (options.follow ? untilStopped(list) : list());
}

async function walletHint(
  client: NodeClient,
  key: string | undefined,
  options: Options,
  terminal: Terminal,
): Promise<string> {
  const wallet = key === undefined ? undefined : await findWalletOn(client, key);
  if (wallet === undefined) return '';
  return `\nFor the rewards and payments of this wallet, run:\n${activityCommand(wallet, options, terminal)}`;
}

function checkOptions(key: string | undefined, options: Options): void {
  const { all, author, cursor, prove, timeout, join } = options;
  if (key === undefined && author === undefined && !all) {
    throw new CliError('name a key, or an author with --author, or give --all', EXIT.usage);
  }
  if (key !== undefined && all) throw new CliError('give either a key or --all', EXIT.usage);
  if (options.private && !join) throw new CliError('--private requires --join', EXIT.usage);
  if (cursor === '') throw new CliError('--cursor takes the name of a file', EXIT.usage);
  if (prove === '') throw new CliError('--prove takes the name of a new .zip file or folder', EXIT.usage);
  if (timeout !== undefined && prove === undefined) throw new CliError('--timeout requires --prove', EXIT.usage);
}

async function queryOf(
  key: string | undefined,
  { author = [], since, until }: Options,
  known: KnownAuthors,
  { stdin }: Terminal,
): Promise<HistoryQuery> {
  const authors = await Promise.all(author.map((one) => fingerprintsOf(one, known, stdin)));
  const query = canonicalQuery({ key, authors: authors.flat(), since, until });
  const problem = problemOfQuery(query);
  if (problem !== undefined) throw new CliError(problem, EXIT.usage);
  return query;
}

function formatOf({ json, csv }: Options, authors: KnownAuthors, hasKeys: boolean, { stdout }: Terminal): Format {
  if (json) return jsonLinesFormat(authors);
  return csv ? csvFormat(stdout, authors, hasKeys) : tableFormat(stdout, authors, hasKeys);
}
