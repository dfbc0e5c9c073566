import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { ConfigError, type NodeConfig } from '../config/node-config.js';
import { readTokenFile } from '../config/token-file.js';

/** @throws ConfigError */
export function checkPrivateDir(privateDir: string | undefined, dataDir: string): void {
  if (privateDir === undefined || !join(realPathOf(privateDir), sep).startsWith(join(realPathOf(dataDir), sep))) return;
  throw new ConfigError(['node.private_dir must be outside node.data_dir, because repairs discard that directory']);
}

export function missingFolderWarnings({ http, node }: Pick<NodeConfig, 'http' | 'node'>): string[] {
  if (node.privateDir !== undefined || http.writeTokensFile === undefined) return [];
  const tokens = readTokenFile(http.writeTokensFile);
  if (typeof tokens === 'string') return [];
  const names = new Set(tokens.filter(({ scope }) => scope === 'private').map(({ name }) => name));
  return [...names].map(
    (name) =>
      `the node refuses the records of the private token "${name}" until you set node.private_dir and restart it`,
  );
}

/** Follows the links in the part of the path that exists. */
function realPathOf(given: string): string {
  const path = resolve(given);
  try {
    return realpathSync(path);
  } catch {
    return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path));
  }
}
