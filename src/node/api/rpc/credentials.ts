import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { replacePrivateFile } from '../../../common/files/sync-file.js';
import type { NodeConfig } from '../../base/config/node-config.js';

const COOKIE_USER = '__cookie__';
const COOKIE_FILE = '.cookie';

/** The credentials for JSON-RPC: the configured user, or else a cookie file that is regenerated at each start. */
export class RpcCredentials {
  readonly #digest: Buffer;
  readonly #cookiePath: string | undefined;

  /** If no user is configured, writes the cookie file to the data directory, readable only by its owner. */
  constructor({ rpc, node }: Pick<NodeConfig, 'rpc' | 'node'>) {
    const isConfigured = rpc.user !== undefined && rpc.password !== undefined;
    const pair = isConfigured ? `${rpc.user}:${rpc.password}` : `${COOKIE_USER}:${randomBytes(32).toString('hex')}`;
    this.#digest = digestOf(pair);
    if (isConfigured || node.dataDir === ':memory:') return;
    this.#cookiePath = join(node.dataDir, COOKIE_FILE);
    replacePrivateFile(this.#cookiePath, pair);
  }

  matches(authorization: string | undefined): boolean {
    const [, encoded] = /^Basic +([A-Za-z0-9+/=]+)$/i.exec(authorization ?? '') ?? [];
    if (encoded === undefined) return false;
    return timingSafeEqual(digestOf(Buffer.from(encoded, 'base64')), this.#digest);
  }

  close(): void {
    if (this.#cookiePath !== undefined) rmSync(this.#cookiePath, { force: true });
  }
}

/** Hashes credentials so that timingSafeEqual always compares values of equal length. */
function digestOf(pair: string | Buffer): Buffer {
  return createHash('sha256').update(pair).digest();
}
