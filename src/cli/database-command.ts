import { existsSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import { Command } from 'commander';
import { loadConfig } from '../node/config/load-config.js';
import type { NodeConfig } from '../node/config/node-config.js';
import { CliError, EXIT } from './exit.js';
import { plural } from './output/format.js';
import type { Terminal } from './output/terminal.js';

export interface DatabaseOptions {
  readonly config?: string;
  readonly dataDir?: string;
}

/** A subcommand that works on the database of a node itself, with the options that say which node. */
export function databaseCommand(name: string, summary: string): Command {
  return new Command(name)
    .summary(summary)
    .option('--config <file>', 'TOML file of the node; without it, all settings come from the environment')
    .option('--data-dir <directory>', 'data directory, in place of the configured one');
}

/**
 * The node's configuration, and the directory to work on as an absolute path, so that what a command says of it is clear.
 * @throws ConfigError, CliError
 */
export function locateDatabase(
  options: DatabaseOptions,
  { env }: Terminal,
  { needsMembers = false }: { readonly needsMembers?: boolean } = {},
): { readonly config: NodeConfig; readonly dataDir: string } {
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
    checkIsMeant(given, dataDir, options.config);
  }
  return { config, dataDir };
}

/**
 * A relative data_dir counts from where the node is started. A file outside the working directory is most likely that of a
 * service, which is started elsewhere: a directory that is not there yet would be made in the wrong place.
 */
function checkIsMeant(given: string, dataDir: string, configPath: string | undefined): void {
  if (configPath === undefined || isAbsolute(given) || existsSync(dataDir)) return;
  const way = relative(process.cwd(), resolve(configPath));
  if (!way.startsWith('..') && !isAbsolute(way)) return;
  throw new CliError(
    `data_dir in ${configPath} is ${given}, relative to where the node is started, and there is no ${dataDir}: ` +
      'name the directory with --data-dir, or change to where the node is started',
    EXIT.failed,
  );
}

/** "1 waiting entry", "2 waiting entries". */
export function waitingEntries(count: number): string {
  return plural(count, 'waiting entry', 'waiting entries');
}
