// A cluster's lab can move the nodes to other chains, which have folders of their own. A command for a node's data never
// follows by itself, because a scheduled backup must not be replaced by a lesson's chain.
import { globSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { shellWord } from '../../common/text/shell-quote.js';
import { loadConfig } from '../../node/base/config/load-config.js';
import { LOCK_FILE } from '../../node/base/storage/data-files.js';
import { locateDatabase, type DatabaseOptions, type Located } from '../kit/database-command.js';
import { CliError, EXIT } from '../kit/exit.js';
import { tryListening } from '../kit/open/check-ports.js';
import { printable } from '../kit/output/format.js';
import type { Terminal } from '../kit/output/terminal.js';

/**
 * Like `locateDatabase`, for the chain that `--chain` names.
 * @throws ConfigError, or CliError if no option names the chain, and the nodes run on another one than the first.
 */
export async function locateChain(options: DatabaseOptions, terminal: Terminal): Promise<Located> {
  const first = locateDatabase(options, terminal);
  const { network, node } = first.config;
  if (options.dataDir !== undefined) return first;
  const files = chainFilesOf(first);
  if (options.chain === undefined || options.chain === network.name) {
    await checkIsMeant(first, files, options.chain !== undefined);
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

/** @throws CliError if the nodes run on other data than the first chain's, and the user may mean that. */
async function checkIsMeant(
  { config, dataDir }: Located,
  chainFiles: readonly string[],
  isNamed: boolean,
): Promise<void> {
  if (await isAnyNodeIn(dataDir)) return;
  // The node in question may have been stopped for a repair, so the others count too.
  for (const file of chainFiles) {
    if (!(await isAnyNodeIn(dirname(file), '*'))) continue;
    if (isNamed) return;
    const [current, first] = [nameOf(file), config.network.name].map((name) => shellWord(printable(name)));
    const advice = `For that chain, add --chain ${current}\nFor the first chain, add --chain ${first}`;
    throw new CliError(`the nodes are on a chain that the lab has made.\n${advice}`, EXIT.usage);
  }
  // These options keep the first chain's name, so only the folder can tell the chains apart.
  const parent = dirname(dataDir);
  if (
    (await isAnyNodeIn(parent, 'coins/*')) ||
    ((await isServed(config.lab.nodes)) && !(await isAnyNodeIn(parent, '*')))
  ) {
    const problem = `the nodes run on other data than ${printable(dataDir)}, as with --class, --coins or --fresh`;
    throw new CliError(`${problem}: name the folder that you mean with --data-dir`, EXIT.usage);
  }
}

/** Reports whether a port of these nodes is in use on this computer. */
async function isServed(urls: readonly string[]): Promise<boolean> {
  const local = urls.map((url) => new URL(url)).filter(({ hostname }) => hostname === '127.0.0.1');
  return (await Promise.all(local.map(({ hostname, port }) => tryListening(hostname, Number(port))))).includes(
    'EADDRINUSE',
  );
}

/** Reports whether a node runs in this folder, or in one of its subfolders that match the pattern. */
export async function isAnyNodeIn(folder: string, pattern = '.'): Promise<boolean> {
  const { isLocked } = await import('../../node/base/storage/file-lock.js');
  return globSync(`${pattern}/${LOCK_FILE}`, { cwd: folder }).some((file) => isLocked(join(folder, file)));
}
