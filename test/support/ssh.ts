import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

export interface SshResult {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export function ssh(
  program: 'ssh-keygen' | 'ssh-add',
  args: readonly string[],
  input = '',
  env: NodeJS.ProcessEnv = process.env,
): SshResult {
  const { status, stdout, stderr, error } = spawnSync(program, args, { input, env, encoding: 'utf8' });
  if (error !== undefined) throw error;
  return { code: status, out: stdout, err: stderr };
}

/** Generates a key in the directory and returns its path. */
export function makeKey(directory: string, type: 'ed25519' | 'rsa' | 'ecdsa' = 'ed25519', passphrase = ''): string {
  const path = join(directory, `id_${type}${passphrase === '' ? '' : '_locked'}`);
  const { code, err } = ssh('ssh-keygen', ['-q', '-t', type, '-N', passphrase, '-C', 'a test', '-f', path]);
  if (code !== 0) throw new Error(err);
  return path;
}
