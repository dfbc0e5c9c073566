import { createHash } from 'node:crypto';
import { symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { ignoringErrors } from '../../common/ignoring-errors.js';
import { privateFolder } from '../../common/files/private-folder.js';
import type { Environment } from './software.js';

/**
 * ./minichain puts its Node.js on the PATH, so that a student needs none. PATH cannot name a folder that has a colon in
 * its path, so this adds a folder with a link instead.
 */
export function withOwnNodeJs(env: Environment): Environment {
  const { execPath } = process;
  const id = createHash('sha256').update(execPath).digest('hex').slice(0, 16);
  const folder = execPath.includes(delimiter) ? privateFolder(`minichain-node-${id}`) : undefined;
  if (folder === undefined) return env;
  ignoringErrors(() => symlinkSync(execPath, join(folder, 'node')));
  return { ...env, PATH: [folder, env['PATH']].join(delimiter) };
}
