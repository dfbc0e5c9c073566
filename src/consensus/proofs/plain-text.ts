// The byte order mark decides how the bytes of a file or a request become text. PowerShell writes UTF-16 with a mark, and
// Windows editors add one to UTF-8.

/** Returns the encoding that the byte order mark names, or undefined if there is none. */
export function markedEncoding([a, b, c]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' | undefined {
  if (a === 0xef && b === 0xbb && c === 0xbf) return 'utf-8';
  if (a === 0xfe && b === 0xff) return 'utf-16be';
  return a === 0xff && b === 0xfe ? 'utf-16le' : undefined;
}

/** Converts a file with a byte order mark to UTF-8 without one. Any other file is returned unchanged. */
export function plainText(file: Uint8Array): Buffer {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.byteLength);
  const encoding = markedEncoding(bytes);
  if (encoding === undefined) return bytes;
  return encoding === 'utf-8' ? bytes.subarray(3) : Buffer.from(new TextDecoder(encoding).decode(bytes));
}
