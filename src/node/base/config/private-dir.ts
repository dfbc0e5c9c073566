import { realpathSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { ConfigError } from './node-config.js';

/** @throws ConfigError */
export function checkPrivateDir(privateDir: string | undefined, dataDir: string): void {
  if (privateDir === undefined || !join(realPathOf(privateDir), sep).startsWith(join(realPathOf(dataDir), sep))) return;
  throw new ConfigError(['node.private_dir must be outside node.data_dir, because repairs discard that directory']);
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
