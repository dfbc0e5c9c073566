import { BYTE_ORDER_MARK, toByteText, type ByteText } from '../../../common/records/sent-record.js';
import { markedEncoding } from '../../../../consensus/proofs/plain-text.js';

/** Node.js lacks the extensions of these charsets, and yields control or private-use characters instead of failing. */
const INCOMPLETE_CHARSETS: ReadonlySet<string> = new Set(['euc-kr', 'euc-jp', 'big5']);
const GARBLED = /[\x80-\x9f\p{Co}]/u;

/**
 * Converts a body to UTF-8 by its byte order mark, or else by its declared charset. A body that does not decode keeps
 * its bytes, and is stored encoded.
 */
export function textOf(body: Buffer, charset = 'utf-8'): ByteText {
  // The little-endian mark of UTF-32, which TextDecoder lacks, begins like that of UTF-16.
  const isUtf32 = body.toString('hex', 0, 4) === 'fffe0000';
  // The name UTF-16 leaves the byte order open. RFC 2781 means big-endian, but TextDecoder and Windows mean the other.
  const declared = /^utf-16$/i.test(charset) && body[0] === 0 ? 'utf-16be' : charset;
  const text = isUtf32 ? undefined : convert(body, markedEncoding(body) ?? declared);
  return text ?? body.toString('latin1').replace(BYTE_ORDER_MARK, '');
}

/** Returns undefined if the body needs no conversion, or cannot be converted. */
function convert(body: Buffer, charset: string): ByteText | undefined {
  try {
    const decoder = new TextDecoder(charset, { fatal: true });
    if (decoder.encoding === 'utf-8') return undefined;
    // Without `stream`, some versions of Node.js decode windows-1252 as Latin-1, and lose the euro sign.
    const text = decoder.decode(body, { stream: true }) + decoder.decode();
    return INCOMPLETE_CHARSETS.has(decoder.encoding) && GARBLED.test(text) ? undefined : toByteText(text);
  } catch {
    return undefined;
  }
}
