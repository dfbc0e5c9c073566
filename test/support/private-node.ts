import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { TestAuthority } from './certs.js';
import type { NodeProcesses } from './node-processes.js';
import { waitFor } from './wait.js';

export const TOKENS = {
  read: 'secret-of-the-reader-0123456789',
  write: 'secret/of@the:writer-0123456789',
  admin: 'secret-of-the-admin-0123456789',
} as const;

type Scope = keyof typeof TOKENS;

export interface PrivateNode {
  readonly url: string;
  readonly files: { readonly ca: string; readonly cert: string; readonly key: string };
  readonly admin: MinichainClient;
  /** Rewrites the token file with only these tokens. */
  keepTokens(...scopes: readonly Scope[]): void;
}

/** Starts a node that serves HTTPS for 127.0.0.1 with a private authority, and needs a token for reads. */
export async function startPrivateNode(
  processes: NodeProcesses,
  settings: Readonly<Record<string, string>> = {},
): Promise<PrivateNode> {
  const files = await (await TestAuthority.create()).hostFiles(processes.path, ['127.0.0.1']);
  const tokenFile = join(processes.path, 'tokens.txt');
  const keepTokens = (...scopes: readonly Scope[]): void => {
    const lines = scopes.map((scope) => `${scope} ${TOKENS[scope]} scope=${scope}\n`);
    writeFileSync(`${tokenFile}.new`, lines.join(''), { mode: 0o600 });
    renameSync(`${tokenFile}.new`, tokenFile);
  };
  keepTokens('read', 'write', 'admin');
  const node = await processes.create('private', {
    BLOCKCHAIN_DIFFICULTY: '2',
    HTTP_TLS_CERT: files.cert,
    HTTP_TLS_KEY: files.key,
    HTTP_WRITE_TOKENS_FILE: tokenFile,
    HTTP_REQUIRE_READ_TOKEN: 'true',
    ...settings,
  });
  const url = `https://127.0.0.1:${node.spawn().httpPort}`;
  const admin = new MinichainClient(url, { token: TOKENS.admin, ca: readFileSync(files.ca) });
  await waitFor('the node is ready', async () => node.exit !== null || admin.ask('GET /health/ready', {}));
  if (node.exit !== null) throw new Error(`the node is not running:\n${node.output}`);
  return { url, files, admin, keepTokens };
}
