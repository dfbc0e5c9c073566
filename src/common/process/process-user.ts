/**
 * Names the user of this process, for messages about denied file access. Containers often run as an unexpected user.
 */
export function processUser(): string {
  const uid = process.getuid?.();
  return uid === undefined ? 'this user' : `uid ${uid}`;
}
