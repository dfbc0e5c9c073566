import { encodeVarint, varintLength } from './codec.js';
import { checkData, encodeData, readData } from './data-field.js';
import { hash256 } from './hash.js';
import { RuleError } from './rule-error.js';
import type { Encoded, TransactionKind } from './transaction-kind.js';

export const MAX_SALT_BYTES = 32;
/** The last millisecond of the year 9999. Later years do not fit the four digits of ISO 8601. */
export const MAX_TIMESTAMP_MS = 253_402_300_799_999;
/** A transaction of this size could be mistaken for an inner Merkle node (CVE-2017-12842). */
export const FORBIDDEN_TRANSACTION_BYTES = 64;
const KIND_BYTE = 1;
const DEFAULT_SALT_BYTES = 16;

/**
 * An unsigned entry. `timestampMs` is the time on the submitter's clock, in milliseconds since the epoch. `salt` gives
 * two submissions of the same text different ids.
 */
export interface DataTransaction extends Encoded {
  readonly kind: 'data';
  readonly timestampMs: number;
  readonly salt: Buffer;
  readonly data: string;
}

export const dataKind: TransactionKind<DataTransaction> = {
  byte: KIND_BYTE,
  read(reader) {
    const timestampMs = reader.uint64();
    if (timestampMs > MAX_TIMESTAMP_MS) {
      throw new RuleError('bad-txn-timestamp', `timestamp ${timestampMs} ms is after the year 9999`);
    }
    const salt = Buffer.from(reader.bytes(reader.varint()));
    return { kind: 'data', timestampMs: Number(timestampMs), salt, data: readData(reader) };
  },
  check({ salt, data }) {
    if (salt.length > MAX_SALT_BYTES) {
      throw new RuleError('bad-txn-salt', `salt has ${salt.length} bytes, at most ${MAX_SALT_BYTES} allowed`, {
        bytes: salt.length,
      });
    }
    checkData(data);
  },
};

/**
 * Creates an entry with a random salt. The salt is one byte longer if the encoding would otherwise have the forbidden
 * 64 bytes.
 * @throws as encodeDataTransaction.
 */
export function createDataTransaction(
  data: string,
  timestampMs: number,
  randomBytes: (length: number) => Uint8Array,
): DataTransaction {
  const dataBytes = Buffer.byteLength(data, 'utf8');
  const isForbidden = encodedLength(DEFAULT_SALT_BYTES, dataBytes) === FORBIDDEN_TRANSACTION_BYTES;
  const salt = randomBytes(isForbidden ? DEFAULT_SALT_BYTES + 1 : DEFAULT_SALT_BYTES);
  return encodeDataTransaction(data, timestampMs, salt);
}

/**
 * Encodes an entry without validating it. For example, data that is too long is rejected only by checkTransaction.
 * @throws RuleError `bad-txn-data-encoding`, as encodeData.
 * @throws RangeError unless `timestampMs` is an integer in 0..MAX_TIMESTAMP_MS.
 */
export function encodeDataTransaction(data: string, timestampMs: number, salt: Uint8Array): DataTransaction {
  const payload = encodeData(data);
  if (timestampMs > MAX_TIMESTAMP_MS) throw new RangeError(`timestamp ${timestampMs} is above ${MAX_TIMESTAMP_MS} ms`);
  const ownSalt = Buffer.from(salt);
  const head = Buffer.alloc(9);
  head.writeUInt8(KIND_BYTE, 0);
  head.writeBigUInt64LE(BigInt(timestampMs), 1);
  const bytes = Buffer.concat([head, encodeVarint(salt.length), ownSalt, encodeVarint(payload.length), payload]);
  return { kind: 'data', id: hash256(bytes), bytes, timestampMs, salt: ownSalt, data };
}

function encodedLength(saltBytes: number, dataBytes: number): number {
  return 9 + varintLength(saltBytes) + saltBytes + varintLength(dataBytes) + dataBytes;
}
