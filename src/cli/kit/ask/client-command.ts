import { Command, InvalidArgumentError } from 'commander';
import type { Trust } from '../../../client/http/node-fetch.js';
import { isSameHost, parseUrl } from '../../../client/http/node-url.js';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import { readPastedNumber } from '../../../common/text/pasted.js';
import { shellWord } from '../../../common/text/shell-quote.js';
import { publishedUrls } from '../compose/cli-service.js';
import { projectOfCopy, tokenFor } from '../compose/project.js';
import { CliError, EXIT } from '../exit.js';
import { commandName } from '../npm-parent.js';
import { printable } from '../output/format.js';
import { findNode } from './find-node.js';
import { DEFAULT_URL, NodeClient, type Answer } from './node-client.js';
import type { Terminal } from '../output/terminal.js';
import { trustAuthority, trustOwnNode } from './trust.js';

/** The second and third node that `minichain cluster` starts. */
const OTHER_URLS = [8092, 8093].map((port) => `http://127.0.0.1:${port}`);

/** Returns the addresses at which a cluster's first three nodes are expected. */
export function clusterUrlsOf(env: Terminal['env']): readonly string[] {
  const published = projectOfCopy(env)?.urls ?? publishedUrls(env).map(({ publicUrl }) => publicUrl);
  return published.length > 0 ? published : [DEFAULT_URL, ...OTHER_URLS];
}

export const CA_HELP = 'certificate of the private authority to trust for HTTPS (default: $MINICHAIN_CA)';

export interface ClientOptions {
  readonly url?: string;
  readonly node?: string;
  readonly token?: string;
  readonly ca?: string;
  readonly json?: boolean;
}

/**
 * Creates a subcommand that calls a running node, with the options that all such commands share.
 * @param json help text of --json.
 */
export function clientCommand(
  nameAndArguments: string,
  summary: string,
  json = 'print the REST response body unchanged',
): Command {
  return nodeCommand(nameAndArguments, summary).option('--json', json);
}

/** Creates a subcommand that calls a running node but does not print its response, and so has no --json. */
export function nodeCommand(nameAndArguments: string, summary: string): Command {
  return urlCommand(nameAndArguments, summary).option(
    '--node <id>',
    'another node of the lab, such as node-3, reached through the node at --url, or else through any on ports 8091 to 8093',
  );
}

/** Like `nodeCommand`, for a command that defines --node itself. */
export function urlCommand(nameAndArguments: string, summary: string): Command {
  return new Command(nameAndArguments)
    .summary(summary)
    .description(`${summary[0]!.toUpperCase()}${summary.slice(1)}.`)
    .option(
      '--url <url>',
      `REST address of the node (default: $MINICHAIN_URL or ${DEFAULT_URL}; in a container, the port of its node)`,
    )
    .option('--token <token>', 'a token of the node (default: $MINICHAIN_TOKEN)')
    .option('--ca <file>', CA_HELP);
}

/** @throws CliError (usage) */
export function clientOf(options: ClientOptions, terminal: Terminal): NodeClient {
  const { node } = options;
  const client = clientAtUrl(options, terminal);
  return node === undefined ? client : client.via(node, () => findNode(node, candidatesOf(options, terminal)));
}

/**
 * Returns the nodes through which a command may reach a lab: the one that the user chose, or else those on the default
 * ports, because the first may have been killed.
 * @throws CliError (usage)
 */
export function candidatesOf(options: ClientOptions, terminal: Terminal): NodeClient[] {
  const { env } = terminal;
  const isChosen = (options.url ?? env['MINICHAIN_URL'] ?? env['MINICHAIN_NODE_HTTP_PORT']) !== undefined;
  const others = isChosen
    ? []
    : clusterUrlsOf(env)
        .slice(1)
        .map((url) => clientAtUrl({ ...options, url }, terminal));
  return [clientAtUrl(options, terminal), ...others];
}

/**
 * Like `clientOf`, but ignores --node.
 * @throws CliError (usage)
 */
export function clientAtUrl(options: ClientOptions, terminal: Terminal): NodeClient {
  const { env, stderr } = terminal;
  const lowerCase = Object.keys(env).find(
    (name) => /^minichain_(url|token|ca)$/i.test(name) && !(name.toUpperCase() in env),
  );
  if (lowerCase !== undefined)
    throw new CliError(`${lowerCase} has no effect: write ${lowerCase.toUpperCase()}`, EXIT.usage);
  const url = options.url ?? (env['MINICHAIN_URL'] || undefined);
  // Inside a node's container, the environment holds that node's write token. Use it only if no URL was given, because
  // it must not be sent to any other node.
  const ownToken = url === undefined ? env['MINICHAIN_HTTP_WRITE_TOKEN'] : undefined;
  const ownCert = (url === undefined && env['MINICHAIN_HTTP_TLS_CERT']) || undefined;
  const address = url ?? defaultUrlOf(env);
  const fromEnv = env['MINICHAIN_TOKEN'] || ownToken || tokenFor(address, projectOfCopy(env));
  // Tokens contain no white space, but a token read from a file may end with some.
  const token = (options.token ?? fromEnv)?.trim();
  const trust = ownCert === undefined || options.ca !== undefined ? trustOf(options, env) : trustOwnNode(ownCert);
  const onWarning = (warning: string): void => void stderr.write(`minichain: warning: ${warning}\n`);
  const onLessonChain = lessonChainNote(options, terminal);
  return new NodeClient(address, { token, trust, onWarning, onLessonChain, published: publishedUrls(env) });
}

/** Returns a function that says, once, on which chain the command has written, and how to leave it. */
function lessonChainNote(options: ClientOptions, terminal: Terminal): (earlier: string) => void {
  let isSaid = false;
  return (earlier) => {
    if (isSaid) return;
    isSaid = true;
    const wayBack = earlier === '' ? 'lab chains' : `lab chain ${shellWord(printable(earlier))}`;
    terminal.stderr.write(
      'minichain: a lesson or "Play with coins" started this chain. It is now yours,\n' +
        `and is kept. The way back to your earlier chain:\n${commandOf(wayBack, options, terminal)}\n`,
    );
  };
}

/** Returns the address of the node whose settings are in the environment, or else that of a cluster's first node. */
function defaultUrlOf(env: Terminal['env']): string {
  const { MINICHAIN_NODE_HTTP_PORT: port, MINICHAIN_HTTP_TLS_CERT: cert } = env;
  if (!port && !cert) return clusterUrlsOf(env)[0] ?? DEFAULT_URL;
  return `${cert ? 'https' : 'http'}://127.0.0.1:${port || new URL(DEFAULT_URL).port}`;
}

/**
 * Creates a client for a node that may belong to another company. That node gets the token in the environment only if it
 * is on the host of MINICHAIN_URL.
 * @throws CliError (usage)
 */
export function clientOfOther(url: string, options: ClientOptions, { env }: Terminal): NodeClient {
  const token = (options.token ?? ((isOwnHost(url, env) && env['MINICHAIN_TOKEN']) || undefined))?.trim();
  const tokenHint = 'that node gets only a token that is given for it: use --token, or the password of its URL';
  return new NodeClient(url, { token, trust: trustOf(options, env), tokenHint, published: publishedUrls(env) });
}

function isOwnHost(url: string, env: Terminal['env']): boolean {
  // The variable may hold a list of nodes for another program.
  return (
    ignoringErrors(() => isSameHost(parseUrl(url).url, parseUrl(env['MINICHAIN_URL'] || DEFAULT_URL).url)) ?? false
  );
}

function trustOf({ ca }: ClientOptions, env: Terminal['env']): Trust | undefined {
  if (ca !== undefined) return trustAuthority(ca, '--ca');
  return env['MINICHAIN_CA'] ? trustAuthority(env['MINICHAIN_CA'], 'MINICHAIN_CA') : undefined;
}

/** Returns an indented command line that reaches the same node as this command. It repeats no secret. */
export function commandOf(words: string, { url, node, ca, token }: ClientOptions, { env }: Terminal): string {
  const address = url === undefined ? undefined : parseUrl(url);
  const hasSecret = (token ?? address?.password) !== undefined;
  const given = Object.entries({ url: address?.url, node, ca, token: hasSecret ? 'TOKEN' : undefined });
  const options = given.flatMap(([name, value]) => (value ? [`--${name} ${shellWord(printable(value))}`] : []));
  const line = `  ${[commandName(env), words, ...options].join(' ')}`;
  return hasSecret ? `${line}\nReplace TOKEN with your token.` : line;
}

/** Prints the raw response body with --json, and otherwise the result of `show`. */
export function print<T>(
  terminal: Terminal,
  options: ClientOptions,
  answer: Answer<T>,
  show: (body: T) => string,
): void {
  terminal.stdout.write(options.json ? `${answer.text.trimEnd()}\n` : show(answer.body));
}

/**
 * Returns a commander parser for a whole number from `low` to `high`. The parser also accepts a number that was pasted
 * from one of the CLI's tables.
 */
export function wholeNumberArgument(low: number, high: number): (text: string) => number {
  return (text) => {
    const value = readPastedNumber(text);
    if (value !== undefined && value >= low && value <= high) return value;
    throw new InvalidArgumentError(`It must be a whole number from ${low} to ${high}.`);
  };
}

/** Commander parser for a directory. Rejects "-". */
export function directoryArgument(path: string): string {
  if (path !== '-') return path;
  throw new InvalidArgumentError('several files are written: name a directory.');
}
