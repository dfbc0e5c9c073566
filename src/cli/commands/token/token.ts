import { randomBytes } from 'node:crypto';
import { dirname, relative, resolve } from 'node:path';
import { Command, Option } from 'commander';
import { SCOPES, type Scope } from '../../../common/scope.js';
import { loadConfig } from '../../../node/base/config/load-config.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { readTokenWords, type NamedToken } from '../../../node/base/config/token-file.js';
import { keyAccessWarning, memberKeysIn, tokenKeyProblem } from '../../../node/base/log/token-key.js';
import { CliError, EXIT } from '../../kit/exit.js';
import { plural, printable, table } from '../../kit/output/format.js';
import type { Terminal } from '../../kit/output/terminal.js';
import { editTokenFile, loadTokenFile } from './edit-file.js';
import { privateTokenNotes, provideSigningKey } from './private-token.js';

const TOKEN_BYTES = 32;
const MAX_SHOWN_PATH = 300;
const WHEN = 'A running node follows the file within two seconds.';

interface Options {
  readonly config?: string;
}

interface AddOptions extends Options {
  readonly scope: Scope;
  readonly quota?: string;
  readonly key?: string;
}

interface Located extends Pick<NodeConfig, 'http' | 'members' | 'node'> {
  readonly path: string;
}

export function tokenCommand(terminal: Terminal): Command {
  return new Command('token')
    .summary('manage the tokens that give access to a node')
    .description(`Edits the file that http.write_tokens_file names. ${WHEN}`)
    .addHelpText('after', '\nExample:\n  minichain token add billing --scope write --config minichain.toml')
    .addCommand(addCommand(terminal))
    .addCommand(listCommand(terminal))
    .addCommand(removeCommand(terminal));
}

function addCommand(terminal: Terminal): Command {
  const scopes = 'read the log; also post entries and payments; also control the node; or only send private records';
  return subcommand('add', 'create a token and print it', 'billing --scope write --quota 10MB')
    .argument('<name>', 'the program or person that will use it')
    .addOption(new Option('--scope <scope>', scopes).choices(SCOPES).makeOptionMandatory())
    .option('--quota <size>', 'bytes that it may store per day, such as 10MB')
    .option('--key <file>', 'private Ed25519 key with which the node signs what it sends to /ingest and /v1/logs')
    .action(async (name: string, { scope, quota, key, ...options }: AddOptions) => {
      const located = locate(options, terminal, key !== undefined || scope === 'private');
      const { path, http } = located;
      const token = randomBytes(TOKEN_BYTES).toString('hex');
      const words = [name, token, ...(quota === undefined ? [] : [quota]), `scope=${scope}`];
      const added = readTokenWords(words);
      if (typeof added === 'string') throw new CliError(added, EXIT.usage);
      if (key !== undefined) words.push(keyWord(key, added, located));
      await editTokenFile(path, (lines) => {
        if (lines.some((line) => line.token?.name === added.name)) {
          const advice = 'choose another, or revoke it with `minichain token remove`';
          throw new CliError(`${path} already has a token with that name: ${advice}`, EXIT.failed);
        }
        if (scope === 'private' && key === undefined) {
          words.push(keyWord(provideSigningKey(added.name, path, located.node.dataDir), added, located));
        }
        return [...lines, { text: words.join(' ') }];
      });
      terminal.stdout.write(`${token}\n`);
      terminal.stderr.write(`Added ${added.name} to ${path}.\n${WHEN}\n`);
      const warning = key && keyAccessWarning(resolve(key), [located.node.dataDir, path]);
      if (warning) terminal.stderr.write(`Warning: ${warning}.\n`);
      if (scope === 'read' && !http.requireReadToken) {
        terminal.stderr.write('Anyone can read without a token until you set http.require_read_token.\n');
      }
      if (scope === 'private') terminal.stderr.write(privateTokenNotes(added.name, path, located));
    });
}

/**
 * Returns the `key=` word. A key in the token file's folder gets a relative path, so that the folder can be mounted
 * elsewhere.
 * @throws CliError if a node would not use the key.
 */
function keyWord(file: string, { name, scope }: NamedToken, { path, members }: Located): string {
  if (scope === 'read') throw new CliError('a read token sends nothing to sign: use --scope write', EXIT.usage);
  const keyPath = resolve(file);
  const problem = /["\p{Cc}]|-----BEGIN/u.test(keyPath)
    ? '--key needs the path of a file, without double quotes or control characters'
    : tokenKeyProblem({ name, keyPath }, memberKeysIn(members));
  if (problem !== undefined) throw new CliError(problem, EXIT.usage);
  const inFolder = relative(dirname(path), keyPath);
  return `key="${inFolder.startsWith('..') ? keyPath : inFolder}"`;
}

function listCommand(terminal: Terminal): Command {
  return subcommand('list', 'list the names, scopes, quotas and keys, but not the tokens', '--config minichain.toml')
    .option('--json', 'print the list as JSON')
    .action((options: Options & { readonly json?: boolean }) => {
      const { path, http } = locate(options, terminal);
      const tokens = loadTokenFile(path).flatMap(({ token }) => token ?? []);
      const views = tokens.map(({ name, scope = null, dailyBytes = null, keyPath = null }) => ({
        name,
        scope,
        dailyBytes,
        key: keyPath,
      }));
      terminal.stdout.write(options.json ? `${JSON.stringify({ tokens: views })}\n` : showTokens(tokens));
      if (http.writeToken !== undefined) terminal.stderr.write('The token in http.write_token is valid too.\n');
    });
}

function removeCommand(terminal: Terminal): Command {
  return subcommand('remove', 'revoke the tokens with this name, and end their open requests', 'billing')
    .argument('<name>', 'a name that `minichain token list` shows')
    .action(async (name: string, options: Options) => {
      const { path, http } = locate(options, terminal);
      await editTokenFile(path, (lines) => {
        const secrets = lines.flatMap(({ token }) => (token?.name === name ? token.spellings : []));
        // The argument is not repeated, because it may be the token itself.
        if (secrets.length === 0) {
          throw new CliError(`${path} has no token with that name: see \`minichain token list\``, EXIT.failed);
        }
        if (secrets.some((secret) => secret === http.writeToken)) {
          const advice = 'remove that setting and restart the node first';
          throw new CliError(
            `http.write_token has the same token, which would keep the scope admin: ${advice}`,
            EXIT.failed,
          );
        }
        return lines.filter(({ token }) => token?.name !== name);
      });
      terminal.stderr.write(`Removed ${name} from ${path}.\n${WHEN}\n`);
    });
}

function subcommand(name: string, summary: string, example: string): Command {
  return new Command(name)
    .description(summary)
    .option('--config <file>', "the node's TOML file; without it, all settings come from the environment")
    .addHelpText('after', `\nExample:\n  minichain token ${name} ${example}`);
}

/** @throws ConfigError, CliError */
function locate(options: Options, { env }: Terminal, needsMembers: boolean = false): Located {
  const { http, members, node } = loadConfig({ path: options.config, env, needsTls: false, needsMembers });
  if (http.writeTokensFile !== undefined) return { path: http.writeTokensFile, http, members, node };
  const advice =
    options.config === undefined
      ? "name the node's file with --config, or set MINICHAIN_HTTP_WRITE_TOKENS_FILE"
      : `add write_tokens_file = "tokens.txt" to [http] in ${options.config}, add a token, and restart the node`;
  throw new CliError(`no token file is configured: ${advice}`, EXIT.usage);
}

function showTokens(tokens: readonly NamedToken[]): string {
  const hasKeys = tokens.some(({ keyPath }) => keyPath !== undefined);
  const head = ['name', 'scope', 'bytes a day', ...(hasKeys ? ['signing key'] : [])];
  const rows = tokens.map(({ name, scope, dailyBytes, keyPath = 'none' }) => [
    name,
    scope ?? 'not set (admin)',
    dailyBytes?.toLocaleString('en') ?? 'unlimited',
    ...(hasKeys ? [printable(keyPath, MAX_SHOWN_PATH)] : []),
  ]);
  return `${rows.length > 0 ? table([head, ...rows]) : ''}${plural(rows.length, 'token')}\n`;
}
