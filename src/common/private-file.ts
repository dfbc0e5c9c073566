import { statSync } from 'node:fs';
import { shellWord } from './shell-quote.js';

const GROUP_BITS = 0o070;
const OTHER_BITS = 0o007;

/**
 * Checks a private key or another secret as ssh does: a file of this user must be closed to others. The owner of any other
 * file, such as a mounted secret, decides who has access to it.
 * @returns what is wrong, and what to do.
 */
export function whyOpenToOthers(path: string): string | undefined {
  const { mode: type, uid, gid } = statSync(path);
  if (process.platform === 'win32' || uid !== process.getuid?.()) return undefined;
  const mode = type & 0o777;
  const forbidden = isGroupOfPod(gid) ? OTHER_BITS : GROUP_BITS | OTHER_BITS;
  if ((mode & forbidden) === 0) return undefined;
  return `others can read it (permissions ${mode.toString(8).padStart(4, '0')}): \`chmod 600 ${shellWord(path)}\``;
}

/**
 * When the kubelet mounts a volume, it opens every file to the pod's `fsGroup`, so `chmod 600` would not last. The kubelet
 * sets KUBERNETES_SERVICE_HOST in every container.
 */
function isGroupOfPod(gid: number): boolean {
  return Boolean(process.env['KUBERNETES_SERVICE_HOST']) && (process.getgroups?.().includes(gid) ?? false);
}
