import { existsSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import { Command, Option } from 'commander';
import { describeContents, splitTotal } from '../../common/chain-words/contents.js';
import { loadConfig } from '../../node/base/config/load-config.js';
import type { NodeConfig } from '../../node/base/config/node-config.js';
import { CliError, EXIT } from './exit.js';
import { plural } from './output/format.js';
import type { Terminal } from './output/terminal.js';

export interface DatabaseOptions {
  readonly config?: string;
  readonly dataDir?: string;
  readonly compose?: boolean;
  readonly chain?: string;
}

export interface Located {
  readonly config: NodeConfig;
  readonly dataDir: string;
}

export function databaseCommand(name: string, summary: string): Command {
  return new Command(name)
    .summary(summary)
    .option('--config <file>', "the node's TOML file; without it, all settings come from the environment")
    .option('--data-dir <directory>', 'data directory, instead of the configured one');
}

/** Like `databaseCommand`, for a command that also reaches the volumes of Compose's nodes, and the lab's chains. */
export function nodeDataCommand(name: string, summary: string): Command {
  const help = "use Compose's node, if the clone's config/nodeN.toml could also mean that of `npm start`";
  return databaseCommand(name, summary)
    .addOption(new Option('--compose', help).conflicts('dataDir'))
    .addOption(
      new Option('--chain <name>', "one of a cluster's chains, which `lab chains` lists").conflicts('dataDir'),
    );
}

/**
 * Loads the node's configuration and resolves its data directory. The path is absolute, so that messages are
 * unambiguous.
 * @throws ConfigError, CliError
 */
export function locateDatabase(
  options: DatabaseOptions,
  { env }: Terminal,
  { needsMembers = false }: { readonly needsMembers?: boolean } = {},
): Located {
  const config = loadConfig({ path: options.config, env, needsTls: false, needsMembers });
  const given = options.dataDir ?? config.node.dataDir;
  if (given === ':memory:') {
    throw new CliError(
      'data_dir is ":memory:", so there is no data on disk: name a directory with --data-dir',
      EXIT.usage,
    );
  }
  const dataDir = resolve(given);
  if (options.dataDir === undefined && env['MINICHAIN_NODE_DATA_DIR'] === undefined) {
    checkRelativeDataDir(given, dataDir, options.config);
  }
  return { config, dataDir };
}

/**
 * Throws if data_dir is a relative path that does not exist and the configuration file is outside the working
 * directory. Such a file most likely belongs to a service that starts in another directory. Continuing would create the
 * data directory in the wrong place.
 */
function checkRelativeDataDir(given: string, dataDir: string, configPath: string | undefined): void {
  if (configPath === undefined || isAbsolute(given) || existsSync(dataDir)) return;
  const relativePath = relative(process.cwd(), resolve(configPath));
  if (!relativePath.startsWith('..') && !isAbsolute(relativePath)) return;
  throw new CliError(
    `data_dir in ${configPath} is ${given}, relative to the directory in which the node starts, and ${dataDir} does not exist: ` +
      'name the directory with --data-dir, or change to the directory in which the node starts',
    EXIT.failed,
  );
}

/** @param payments how many of `count` are payments. */
export function waitingEntries(count: number, payments = 0): string {
  if (payments > 0) return `a mempool with ${describeContents(splitTotal(count, payments))}`;
  return plural(count, 'waiting entry', 'waiting entries');
}
