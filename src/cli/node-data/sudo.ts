// Many users need sudo for Docker, and so for ./minichain in a clone that is not built. The files that a command writes
// must still belong to them, and a student's program must not run as root.
import { statSync } from 'node:fs';
import { userInfo } from 'node:os';
import type { Command } from 'commander';
import type { Terminal } from '../kit/output/terminal.js';

/** Returns the user who has typed sudo, if the clone is theirs. In a clone of root's, root stays root. */
export function sudoUser({
  CLONE_ROOT,
  SUDO_UID,
  SUDO_GID,
}: Terminal['env']): { uid: number; gid: number } | undefined {
  if (process.geteuid?.() !== 0 || !CLONE_ROOT || !SUDO_UID || !SUDO_GID) return undefined;
  const uid = Number(SUDO_UID);
  return statSync(CLONE_ROOT).uid === uid ? { uid, gid: Number(SUDO_GID) } : undefined;
}

/** Reports whether a command may need root to reach Docker. It then calls `leaveSudo` itself if it writes files. */
export function mayCallDocker({ parent, options }: Command): boolean {
  return parent?.name() === 'cluster' || options.some(({ long }) => long === '--compose');
}

/** In a clone that is not built, becomes the user who has typed sudo. A built clone needs no sudo, so there it is meant. */
export function leaveSudo(env: Terminal['env']): void {
  const user = env['CLONE_PROJECT'] === undefined ? undefined : sudoUser(env);
  if (user === undefined) return;
  // Node.js has this function, although its types lack it.
  (process as unknown as { initgroups(user: string, gid: number): void }).initgroups(env['SUDO_USER'] ?? '', user.gid);
  process.setgid?.(user.gid);
  process.setuid?.(user.uid);
  try {
    const { homedir, username } = userInfo();
    Object.assign(process.env, { HOME: homedir, USER: username });
  } catch {
    // The system has no record of this user.
  }
}
