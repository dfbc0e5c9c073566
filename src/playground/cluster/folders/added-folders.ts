// The data folders of added nodes. Each has a record, which says that a cluster has created it, and for which chain.
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { makeOutDirectory, writeOut } from '../../../cli/kit/files/out-file.js';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { isName } from '../../../node/base/config/node-id.js';
import { DATA_FILES, LOCK_FILE } from '../../../node/base/storage/data-files.js';
import { ruleVariables } from '../plan/differing-rules.js';

const PREFIX = 'added-';
export const RECORD_FILE = 'cluster.json';
/** The lock of a temporary folder. Added nodes that 2.1 has stored have it too. */
export const LOCK_FILES = ['cluster.lock', 'cluster.lock-journal'] as const;

const recordSchema = z.object({ nodeId: z.string().refine(isName), rules: z.record(z.string(), z.string()) });

export interface AddedFolder {
  readonly nodeId: string;
  readonly path: string;
}

/**
 * Creates a folder for the node with this configuration, and returns its path.
 * @throws CliError
 */
export function createAddedFolder(parent: string, config: NodeConfig): string {
  const { nodeId, httpPort } = config.node;
  let path = join(parent, PREFIX + httpPort);
  for (let n = 2; existsSync(path); n++) path = join(parent, `${PREFIX}${httpPort}-${n}`);
  makeOutDirectory(path, 0o700);
  try {
    writeOut(join(path, RECORD_FILE), `${JSON.stringify({ nodeId, rules: ruleVariables(config) })}\n`);
  } catch (error) {
    rmSync(path, { recursive: true, force: true });
    throw error;
  }
  return path;
}

/** Returns the folders in `parents` whose nodes are on the same chain as a node with this configuration. */
export function findAddedFolders(parents: readonly string[], config: NodeConfig): AddedFolder[] {
  const rules = ruleVariables(config);
  // What cannot be read is not known to be a cluster's, and so is left alone.
  const paths = parents.flatMap((parent) =>
    (ignoringErrors(() => readdirSync(parent)) ?? [])
      .filter((name) => name.startsWith(PREFIX))
      .map((name) => join(parent, name)),
  );
  return paths.toSorted().flatMap((path) => {
    const record = ignoringErrors(() => recordSchema.parse(JSON.parse(readFileSync(join(path, RECORD_FILE), 'utf8'))));
    const isOfChain = record && Object.entries(record.rules).every(([name, value]) => rules[name] === value);
    return isOfChain ? { nodeId: record.nodeId, path } : [];
  });
}

/** Reports whether a node runs on this folder, perhaps in another cluster. */
export async function isFolderInUse(path: string): Promise<boolean> {
  const lock = join(path, LOCK_FILE);
  // Loaded lazily, because most commands that load this module do not need SQLite.
  return existsSync(lock) && (await import('../../../node/base/storage/file-lock.js')).isLocked(lock);
}

/** Deletes a node's files, and then the folder, unless it has other files too. */
export function deleteAddedFolder(path: string): void {
  // The record goes last, so that the node is listed again if this fails.
  for (const name of [...DATA_FILES, ...LOCK_FILES, RECORD_FILE]) rmSync(join(path, name), { force: true });
  if (existsSync(path) && readdirSync(path).length === 0) rmSync(path, { recursive: true });
}
