import { usableKeys } from '../../../common/envelope.js';
import { MAX_DATA_BYTES } from '../../../consensus/data-field.js';
import { MAX_KEYS, MAX_KEY_BYTES, RESERVED_KEY_PREFIX } from '../../../consensus/history/keys.js';
import type { SubjectQuery } from './ingest-schemas.js';
import { valueEnd } from './json-scan.js';
import { DEFAULT_KEY, parseValue, toByteText, type ByteText, type SentRecord } from './sent-record.js';

const TOO_MANY = `a record has more than ${MAX_KEYS} keys including its source's, so it is not filed under the last ones`;
const UNUSABLE = `a record is not filed under its key-field, which must be a string or a whole number of at most ${MAX_KEY_BYTES} bytes with its prefix, and must not begin with ${RESERVED_KEY_PREFIX}`;

/** Chooses the keys for the records of one request. */
export class RecordKeys {
  /** The warnings quote nothing from the records, so they may be logged. */
  readonly warnings = new Set<string>();
  readonly #subjects: readonly { readonly path: ByteText; readonly prefix: string }[];

  /**
   * @param pathKey the key in the request's path, or an empty string.
   * @param isPrivate whether to use only the keys that the sender has configured, because keys are public.
   */
  constructor(
    private readonly pathKey: string,
    query: SubjectQuery,
    private readonly isPrivate = false,
  ) {
    const { 'key-field': paths = [], 'key-prefix': prefixes = [] } = query;
    this.#subjects = paths.map((path, at) => ({ path: toByteText(path), prefix: prefixes[at] ?? '' }));
  }

  /** The source comes first, so that nothing can take a record out of its source's history. */
  of({ sourceKeys, ownKeys, fieldAt }: SentRecord): string[] {
    const subjects = this.#subjects.flatMap(({ path, prefix }) => this.#subjectsIn(fieldAt(path), prefix));
    const keys = [
      ...new Set([...usableKeys(this.pathKey), ...sourceKeys, ...(this.isPrivate ? [] : ownKeys), ...subjects]),
    ];
    if (keys.length > MAX_KEYS) this.warnings.add(TOO_MANY);
    return keys.length > 0 ? keys.slice(0, MAX_KEYS) : [DEFAULT_KEY];
  }

  #subjectsIn(json: ByteText | undefined, prefix: string): string[] {
    if (json === undefined) return [];
    const items: ByteText[] = [];
    if (json.startsWith('[') && json.length <= MAX_DATA_BYTES)
      valueEnd(json, 0, { onChild: (item) => items.push(item) });
    else items.push(json);
    return items.flatMap((item) => {
      if (item === 'null' || item === '""') return [];
      const id = idOf(item);
      const keys = typeof id === 'string' ? usableKeys(prefix + id) : [];
      if (keys.length === 0) this.warnings.add(UNUSABLE);
      return keys;
    });
  }
}

/** Order numbers and user ids are often JSON numbers, and may be too large for JSON.parse. */
function idOf(json: ByteText): unknown {
  if (json.length > MAX_DATA_BYTES) return undefined;
  return /^-?\d+$/.test(json) ? json : parseValue(json);
}
