import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';

export const hexOf: (bytes: Uint8Array) => string = bytesToHex;

/**
 * Ignores a final line break. Returns no bytes if the text is not hex, so that the caller rejects it like any other
 * malformed header, transaction or proof.
 */
export function bytesOfHex(hex: string): Uint8Array {
  try {
    return hexToBytes(hex.trimEnd());
  } catch {
    return new Uint8Array();
  }
}

/** The function of @noble/hashes takes the parts as arguments, so a response in many chunks would overflow the stack. */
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
