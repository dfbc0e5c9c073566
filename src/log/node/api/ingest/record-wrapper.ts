import { createHmac } from 'node:crypto';
import { wrapRecord, type RecordLabel } from '../../../common/records/envelope.js';
import { SALT_BYTES, hashOfLine, privateEntryText, privateLine } from '../../../common/records/private-record.js';
import type { OwnKey } from '../../../../consensus/private-key.js';
import { fingerprintOf } from '../../../../consensus/ssh-signature.js';
import type { Random } from '../../../../node/base/common/random.js';
import type { Retry } from '../../../../node/api/entries/idempotency.js';

export interface WrappedRecord {
  /** The texts of its entries. */
  readonly texts: readonly string[];
  /** For the private files. */
  readonly line?: string;
}

/** Decides what the database gets to see of a request. */
export interface RecordWrapper {
  wrap(label: RecordLabel, content: string | Buffer): WrappedRecord;
  wrapRetry(retry: Retry): Retry;
}

export const PUBLIC_WRAPPER: RecordWrapper = {
  wrap: (label, content) => ({ texts: wrapRecord(label, content) }),
  wrapRetry: (retry) => retry,
};

export function privateWrapper(signingKey: OwnKey, random: Random): RecordWrapper {
  const author = fingerprintOf(signingKey.publicKey);
  return {
    wrap(label, content) {
      const salt = Buffer.from(random.bytes(SALT_BYTES)).toString('hex');
      const stored = typeof content === 'string' ? { text: content } : { text: '', base64: content.toString('base64') };
      const line = privateLine({ ...label, salt, author }, stored);
      return { texts: [privateEntryText(label.keys, hashOfLine(line))], line };
    },
    // The digest would let a backup's reader confirm a guessed text. So would the key, if the sender derives it from the body.
    wrapRetry({ key, digest }) {
      // Ed25519 is deterministic, and this signature never leaves the process.
      const secret = signingKey.sign(Buffer.from('minichain private idempotency'));
      const mask = (value: string | Buffer): Buffer => createHmac('sha256', secret).update(value).digest();
      return { key: mask(key).toString('hex'), digest: mask(digest) };
    },
  };
}
