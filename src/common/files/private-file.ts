import { statSync } from 'node:fs';
import { shellWord } from '../text/shell-quote.js';

const GROUP_BITS = 0o070;
const OTHER_BITS = 0o007;

/**
 * Checks the permissions of a private key or another secret as ssh does: a file that this user owns must be
 * inaccessible to others. Files with another owner, such as mounted secrets, are not checked.
 * @returns the problem and how to fix it, or undefined if there is none.
 */
export function whyOpenToOthers(path: string): string | undefined {
  const { mode: type, uid, gid } = statSync(path);
  if (process.platform === 'win32' || uid !== process.getuid?.()) return undefined;
  const mode = type & 0o777;
  const forbidden = isGroupOfPod(gid) ? OTHER_BITS : GROUP_BITS | OTHER_BITS;
  if ((mode & forbidden) === 0) return undefined;
  // On a Windows drive under WSL, every file has this mode, and chmod does nothing.
  const otherwise = mode === 0o777 ? ', or move it to a drive that has permissions' : '';
  return `others can read it (permissions ${mode.toString(8).padStart(4, '0')}): \`chmod 600 ${shellWord(path)}\`${otherwise}`;
}

/**
 * Reports whether this process runs in a Kubernetes pod and belongs to group `gid`. Group access is allowed in that
 * case: the kubelet opens every file of a mounted volume to the pod's `fsGroup`, so `chmod 600` would not last. A pod
 * is recognised by KUBERNETES_SERVICE_HOST, which the kubelet sets in every container.
 */
function isGroupOfPod(gid: number): boolean {
  return Boolean(process.env['KUBERNETES_SERVICE_HOST']) && (process.getgroups?.().includes(gid) ?? false);
}
