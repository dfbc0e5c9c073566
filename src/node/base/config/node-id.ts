/**
 * A node id is 1 to 64 characters of A-Z a-z 0-9 . _ -, so that it is safe in logs, metrics, file names and
 * certificates.
 */
const NODE_ID_PATTERN = /^[A-Za-z0-9._-]{1,64}$/;

export function isNodeId(text: string): boolean {
  return NODE_ID_PATTERN.test(text);
}

/**
 * Reports whether the value is a valid node or network name. A name that consists only of dots is invalid, because the
 * node's name is used as the name of its data directory.
 */
export function isName(value: string): boolean {
  return isNodeId(value) && !/^\.+$/.test(value);
}
