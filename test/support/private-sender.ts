import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { MemberNetwork } from '../bench/contenders/member-network.js';
import { LAUNCHER } from './launcher.js';

/**
 * Lets the first member store private records in `directory`/private. Returns a function that posts a body to a path
 * below /private, and resolves with the status and body of the response.
 */
export async function privateSender(
  network: MemberNetwork,
  directory: string,
): Promise<(path: string, body: string, type?: string) => Promise<{ status: number; text: string }>> {
  const owner = network.nodes[0]!;
  const tokens = join(directory, 'tokens');
  const token = execFileSync(process.execPath, [LAUNCHER, 'token', 'add', 'app', '--scope', 'private'], {
    env: { MINICHAIN_HTTP_WRITE_TOKENS_FILE: tokens },
    stdio: 'pipe',
  });
  await network.restart(owner, { HTTP_WRITE_TOKENS_FILE: tokens, NODE_PRIVATE_DIR: join(directory, 'private') });
  let requests = 0;
  return async (path, body, type = 'application/x-ndjson') => {
    const headers = {
      authorization: `Bearer ${String(token).trim()}`,
      'content-type': type,
      'idempotency-key': `request-${++requests}`,
      connection: 'close',
    };
    const response = await fetch(`${owner.url}/private${path}`, { method: 'POST', headers, body });
    return { status: response.status, text: await response.text() };
  };
}
