const UTF8_MARK = [0xef, 0xbb, 0xbf] as const;
const UTF16_MARKS = { 'utf-16le': [0xff, 0xfe], 'utf-16be': [0xfe, 0xff] } as const;
/** A file without a byte order mark is taken to be UTF-16 if it begins with this many two-byte ASCII characters. */
const UTF16_PROBE_CHARS = 8;

/**
 * Converts a text file to UTF-8 without a byte order mark. This is needed because PowerShell writes UTF-16 and Windows
 * editors add a byte order mark. A file that is neither UTF-16 nor marked is returned unchanged.
 */
export function plainText(file: Uint8Array): Buffer {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.byteLength);
  if (startsWith(bytes, UTF8_MARK)) return bytes.subarray(UTF8_MARK.length);
  for (const [encoding, mark] of Object.entries(UTF16_MARKS)) {
    if (startsWith(bytes, mark)) return Buffer.from(new TextDecoder(encoding).decode(bytes));
  }
  return isWide(bytes) ? Buffer.from(new TextDecoder('utf-16le').decode(bytes)) : bytes;
}

function startsWith(bytes: Buffer, mark: readonly number[]): boolean {
  return mark.every((byte, at) => bytes[at] === byte);
}

/** Detects UTF-16 without a byte order mark: ASCII characters that are each followed by a zero byte. */
function isWide(bytes: Buffer): boolean {
  if (bytes.length < 2 * UTF16_PROBE_CHARS) return false;
  for (let at = 0; at < 2 * UTF16_PROBE_CHARS; at += 2) {
    const [letter, high] = [bytes[at]!, bytes[at + 1]];
    if (high !== 0 || !(letter === 0x0a || letter === 0x0d || (letter >= 0x20 && letter < 0x7f))) return false;
  }
  return true;
}
