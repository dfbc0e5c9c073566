// Compose's overlays for TLS and HTTPS use the default volumes. Without a mark, one `docker compose up` in a shell that
// lacks COMPOSE_FILE would serve the same data without tokens.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { makeOutDirectory, writeOut } from '../../../cli/kit/files/out-file.js';
import { shellWord } from '../../../common/text/shell-quote.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { needsToken } from '../../../node/base/config/token-file.js';

/** Has one line for each protection with which the data has been served. */
const MARK_FILE = 'protected.txt';

const PROTECTIONS: Readonly<Record<string, (config: NodeConfig) => boolean>> = {
  'write tokens': ({ http }) => needsToken(http),
  'read tokens': ({ http }) => http.requireReadToken,
  HTTPS: ({ http }) => http.tls !== undefined,
  mTLS: ({ network }) => network.tls !== undefined,
};

/**
 * Under Compose, notes beside the node's data how it is protected.
 * @throws CliError if the node lacks a protection that the data has had.
 */
export function keepProtection(config: NodeConfig): void {
  if (config.lab.startedBy !== 'compose') return;
  const { dataDir, nodeId } = config.node;
  const path = join(dataDir, MARK_FILE);
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split(/\r?\n/) : [];
  const marked = Object.keys(PROTECTIONS).filter((name) => lines.includes(name));
  const present = Object.entries(PROTECTIONS).flatMap(([name, isOn]) => (isOn(config) ? name : []));
  const missing = marked.filter((name) => !present.includes(name));
  if (missing.length > 0) {
    const advice = [
      `this data was protected, and would now lack ${new Intl.ListFormat('en-GB').format(missing)}.`,
      'Set COMPOSE_FILE to your overlays, and run `docker compose up -d` again.',
      'Or, to serve the data with less protection, remove its mark:',
      `  docker compose run --rm --no-deps --entrypoint rm ${nodeId.replace('-', '')} ${shellWord(path)}`,
    ];
    throw new CliError(advice.join('\n'), EXIT.failed);
  }
  if (present.length === marked.length) return;
  makeOutDirectory(dataDir);
  writeOut(path, `${present.join('\n')}\n`);
}
