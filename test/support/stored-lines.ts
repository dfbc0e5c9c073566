import { randomBytes } from 'node:crypto';
import { SALT_BYTES, privateLine } from '../../src/log/common/records/private-record.js';

/** A private record as a node stores it, without the line feed. */
export function storedLine(
  content: string | Buffer,
  key = 'app',
  salt = randomBytes(SALT_BYTES).toString('hex'),
): string {
  return privateLine(
    { salt, author: `SHA256:${'A'.repeat(43)}`, keys: [key], run: '0'.repeat(24), seq: 1 },
    typeof content === 'string' ? { text: content } : { text: '', base64: content.toString('base64') },
  );
}

export function storedName(day = '2020-01-01'): string {
  return `${day}-0123456789abcdef.jsonl`;
}

export function blanked(line: string): string {
  return ' '.repeat(Buffer.byteLength(line));
}
