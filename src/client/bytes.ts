import { ignoringErrors } from '../common/ignoring-errors.js';

/** @param hex an even number of hex digits. */
export function bytesOfHex(hex: string): Uint8Array {
  return new Uint8Array(hex.length >> 1).map((_, at) => Number.parseInt(hex.slice(2 * at, 2 * at + 2), 16));
}

export function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** Decodes base64, ignoring white space. Returns undefined if the text is not base64. */
export function bytesOfBase64(text: string): Uint8Array | undefined {
  return ignoringErrors(() => Uint8Array.from(atob(text), (char) => char.charCodeAt(0)));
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
