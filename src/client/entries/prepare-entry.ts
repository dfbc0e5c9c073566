import type { Hash } from '../../consensus/codec.js';
import {
  FORBIDDEN_TRANSACTION_BYTES,
  MAX_SALT_BYTES,
  createDataTransaction,
  encodeDataTransaction,
} from '../../consensus/data-transaction.js';
import { RuleError } from '../../consensus/rule-error.js';
import { encodeSignedTransaction } from '../../consensus/signed-entry.js';
import { decodeArmour } from '../../consensus/ssh-signature.js';
import { checkTransaction, type Entry } from '../../consensus/transaction.js';
import { checkArgument, checkOptions } from '../arguments.js';
import { hexOf } from '../bytes.js';
import { MinichainError } from '../minichain-error.js';
import type { PostedEntry, PostedList } from '../routes.js';

const SALT_BYTES = 16;

export interface EntryChoices {
  /** Milliseconds since the epoch; by default now. */
  readonly timestampMs?: number | undefined;
  /** Up to 32 bytes; by default random. */
  readonly salt?: Uint8Array | undefined;
}

/** An entry with a fixed id. Posting it any number of times creates one entry. */
export interface PreparedEntry {
  readonly id: Hash;
  /** The encoded entry. The id is the hash of these bytes. */
  readonly bytes: Uint8Array;
  /** The request body for POST /blocks. */
  readonly body: PostedEntry;
}

/** Entries that are posted together. The node accepts all of them or none. */
export interface PreparedEntries {
  /** The ids, in the order of the texts. With a chosen salt, equal texts are one entry and have one id. */
  readonly ids: readonly Hash[];
  readonly body: PostedEntry | PostedList;
}

/**
 * Builds and validates an entry locally, so that its id is known before it is sent.
 * @throws MinichainError with the code of a broken rule, such as `bad-txn-data-length`; RangeError for a timestamp that
 * is not a whole number from 0 to the end of the year 9999.
 */
export function prepareEntry(data: string, choices: EntryChoices = {}): PreparedEntry {
  checkArgument('data', data, 'a string');
  const { timestampMs = Date.now(), salt } = checkOptions(choices, 'choices');
  const entry = checked(() =>
    salt === undefined
      ? createDataTransaction(data, timestampMs, randomBytes)
      : encodeDataTransaction(data, timestampMs, salt),
  );
  return { id: entry.id, bytes: entry.bytes, body: { data, timestamp: timestampMs, salt: hexOf(entry.salt) } };
}

/**
 * Like prepareEntry, for a text that an SSH key has signed. The signature is not verified here, because that requires
 * the network's genesis hash. The node verifies it.
 * @param signature the output of `ssh-keygen -Y sign`.
 * @throws MinichainError `bad-signature-armour`, `unsupported-signature`, or the code of a broken rule.
 */
export function prepareSigned(data: string, signature: string): PreparedEntry {
  checkArgument('data', data, 'a string');
  checkArgument('signature', signature, 'a string');
  const decoded = decodeArmour(signature);
  if (decoded.kind !== 'decoded') {
    const code = decoded.kind === 'malformed' ? 'bad-signature-armour' : 'unsupported-signature';
    throw new MinichainError({ code, detail: decoded.reason });
  }
  const { id, bytes } = checked(() => encodeSignedTransaction(data, decoded));
  return { id, bytes, body: { data, signature } };
}

/**
 * Like prepareEntry, for several texts that share one timestamp and one salt. Throws the same errors, and
 * `bad-txn-64-bytes` if the texts have every length from 21 to 37 bytes. In that case, call prepareEntry for each text,
 * and pass the results to submitAll.
 */
export function prepareEntries(texts: readonly string[], choices: EntryChoices = {}): PreparedEntries {
  checkArgument('texts', texts, 'an array');
  for (const [at, text] of texts.entries()) checkArgument(`texts[${at}]`, text, 'a string');
  if (new Set(texts).size < texts.length) return prepareList(texts, choices);
  const { timestampMs = Date.now(), salt = randomBytes(saltBytesFor(texts)) } = checkOptions(choices, 'choices');
  const entries = texts.map((data) => checked(() => encodeDataTransaction(data, timestampMs, salt)));
  return { ids: entries.map(({ id }) => id), body: { data: texts, timestamp: timestampMs, salt: hexOf(salt) } };
}

/**
 * Like prepareEntries, for a list that may also contain prepared and signed entries. A text that the random salt does
 * not suit gets a longer one, and a repeated text gets its own, so that it becomes another entry.
 */
export function prepareList(
  list: readonly (string | Pick<PreparedEntry, 'id' | 'body'>)[],
  choices: EntryChoices,
): PreparedEntries {
  for (const [at, item] of list.entries()) checkArgument(`list[${at}]`, item, 'a string', 'a result of prepareEntry');
  const { timestampMs = Date.now(), salt: chosenSalt } = checkOptions(choices, 'choices');
  const salt = chosenSalt ?? randomBytes(saltBytesFor(list.filter((item) => typeof item === 'string')));
  const seen = new Set<string>();
  const items = list.map((item) => {
    if (typeof item !== 'string') return item;
    if (chosenSalt === undefined && seen.has(item)) return prepareEntry(item, { timestampMs });
    seen.add(item);
    if (chosenSalt === undefined && salt.length === forbiddenSaltBytes(item)) {
      return prepareEntry(item, { timestampMs, salt: Uint8Array.of(...salt, 0) });
    }
    return { id: checked(() => encodeDataTransaction(item, timestampMs, salt)).id, body: item };
  });
  return {
    ids: items.map(({ id }) => id),
    body: { data: items.map(({ body }) => body), timestamp: timestampMs, salt: hexOf(salt) },
  };
}

/** Returns a salt length that suits all the texts, or else the usual one. */
function saltBytesFor(texts: readonly string[]): number {
  const forbidden = new Set(texts.map(forbiddenSaltBytes));
  const candidates = [...Array(MAX_SALT_BYTES + 1).keys()].slice(SALT_BYTES);
  return candidates.find((saltBytes) => !forbidden.has(saltBytes)) ?? SALT_BYTES;
}

/** Returns the salt length that would give this text an invalid transaction of exactly 64 bytes. */
function forbiddenSaltBytes(text: string): number {
  // In a transaction of that size, the kind, the timestamp and the lengths of salt and text take 11 bytes together.
  return FORBIDDEN_TRANSACTION_BYTES - 11 - new TextEncoder().encode(text).length;
}

function checked<T extends Entry>(make: () => T): T {
  try {
    const entry = make();
    checkTransaction(entry);
    return entry;
  } catch (error) {
    if (!(error instanceof RuleError)) throw error;
    throw new MinichainError({ code: error.code, detail: error.message, problem: error.data, cause: error });
  }
}

function randomBytes(length: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(length));
}
