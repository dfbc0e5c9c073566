// A cluster's lab can move the nodes to other chains, which have folders of their own. A command for a node's data never
// follows by itself, because a scheduled backup must not be replaced by a lesson's chain.
import { globSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { shellWord } from '../common/shell-quote.js';
import { loadConfig } from '../node/base/config/load-config.js';
import { LOCK_FILE } from '../node/base/storage/data-files.js';
import { locateDatabase, type DatabaseOptions, type Located } from './database-command.js';
import { CliError, EXIT } from './exit.js';
import { tryListening } from './open/check-ports.js';
import { printable } from './output/format.js';
import type { Terminal } from './output/terminal.js';

/**
 * Like `locateDatabase`, for the chain that `--chain` names.
 * @throws ConfigError, or CliError if no option names the chain, and the nodes run on another one than the first.
 */
export async function locateChain(options: DatabaseOptions, terminal: Terminal): Promise<Located> {
  const first = locateDatabase(options, terminal);
  const { network, node } = first.config;
  if (options.dataDir !== undefined || options.chain === network.name) return first;
  const files = chainFilesOf(first);
  if (options.chain === undefined) {
    await checkIsOnFirst(first, files);
    return first;
  }
  const path = files.find((file) => nameOf(file) === options.chain);
  if (path === undefined) {
    const names = printable([network.name, ...files.map(nameOf)].join(', '));
    throw new CliError(`there is no chain "${printable(options.chain)}" here, only ${names}`, EXIT.usage);
  }
  const dataDir = join(dirname(path), node.nodeId);
  const env = {
    MINICHAIN_NODE_NODE_ID: node.nodeId,
    MINICHAIN_NODE_DATA_DIR: dataDir,
    MINICHAIN_BLOCKCHAIN_FAST_BLOCKS: 'false',
  };
  return { config: loadConfig({ path, env }), dataDir };
}

/** Returns the file with the rules of each chain that the lab has made. */
function chainFilesOf({ config: { lab }, dataDir }: Located): string[] {
  const cwd = lab.socket === undefined ? dirname(dataDir) : join(dirname(lab.socket), 'data');
  return globSync('{,coins/}chains/*/chain.toml', { cwd }).map((file) => resolve(cwd, file));
}

function nameOf(chainFile: string): string {
  return basename(dirname(chainFile));
}

async function checkIsOnFirst({ config, dataDir }: Located, chainFiles: readonly string[]): Promise<void> {
  const forFirst = `For the first chain, add --chain ${shellWord(printable(config.network.name))}`;
  for (const file of chainFiles) {
    // The node in question may have been stopped for a repair.
    if (!(await isAnyNodeIn(dirname(file), '*'))) continue;
    const advice = `For that chain, add --chain ${shellWord(printable(nameOf(file)))}`;
    throw new CliError(`the nodes are on a chain that the lab has made.\n${advice}\n${forFirst}`, EXIT.usage);
  }
  const { httpHost, httpPort } = config.node;
  const isServed = config.lab.nodes.length > 0 && (await tryListening(httpHost, httpPort)) === 'EADDRINUSE';
  const isElsewhere = isServed || (await isAnyNodeIn(dirname(dataDir), 'coins/*'));
  if (!isElsewhere || (await isAnyNodeIn(dataDir))) return;
  const advice = 'For their chain, name its folder with --data-dir';
  throw new CliError(
    `the nodes seem to run on other data than ${printable(dataDir)}, as with --coins or --fresh.\n${advice}\n${forFirst}`,
    EXIT.usage,
  );
}

/** Reports whether a node runs in this folder, or in one of its subfolders that match the pattern. */
export async function isAnyNodeIn(folder: string, pattern = '.'): Promise<boolean> {
  const { tryLock } = await import('../node/base/storage/file-lock.js');
  return globSync(`${pattern}/${LOCK_FILE}`, { cwd: folder }).some((file) => {
    const lock = tryLock(join(folder, file));
    lock?.close();
    return lock === undefined;
  });
}
