const LAST_DECIMAL_DIGIT = '9'.charCodeAt(0);

/** @param hex an even number of hex digits. */
export function bytesOfHex(hex: string): Uint8Array {
  const bytes = new Uint8Array(hex.length >> 1);
  for (let at = 0; at < bytes.length; at++) bytes[at] = 16 * digitAt(hex, 2 * at) + digitAt(hex, 2 * at + 1);
  return bytes;
}

/** Several times faster than `parseInt`, which matters for a chain of headers. */
function digitAt(hex: string, at: number): number {
  const code = hex.charCodeAt(at);
  // The low four bits are the value of a decimal digit, and 1 to 6 for the letters a to f in either case.
  return (code & 15) + (code > LAST_DECIMAL_DIGIT ? 9 : 0);
}

export function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}

/** Browsers offer crypto.randomUUID only to pages from HTTPS or localhost. */
export function randomId(): string {
  return hexOf(crypto.getRandomValues(new Uint8Array(16)));
}
