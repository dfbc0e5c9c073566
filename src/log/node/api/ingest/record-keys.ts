import { MAX_RECORD_KEYS, TOO_MANY_KEYS, usableKeys } from '../../../common/records/envelope.js';
import { DEFAULT_KEY, type SentRecord } from '../../../common/records/sent-record.js';
import { Subjects } from '../../../common/records/subjects.js';
import type { SubjectQuery } from './ingest-schemas.js';

const APPENDED_PATH =
  "the URL's key, key-field or key-prefix ends with v1/logs, which changes the records' keys. If an OpenTelemetry exporter appended it, set OTEL_EXPORTER_OTLP_LOGS_ENDPOINT instead of OTEL_EXPORTER_OTLP_ENDPOINT, or the Collector's logs_endpoint instead of endpoint";

/** Chooses the keys for the records of one request. */
export class RecordKeys {
  readonly #warnings = new Set<string>();
  readonly #subjects: Subjects;
  readonly #pathKeys: readonly string[];

  /**
   * @param pathKey the key in the request's path, or an empty string.
   * @param isPrivate whether to use only the keys that the sender has configured, because keys are public.
   */
  constructor(
    pathKey: string,
    query: SubjectQuery,
    private readonly isPrivate = false,
  ) {
    const { 'key-field': paths = [], 'key-prefix': prefixes = [] } = query;
    this.#pathKeys = usableKeys(pathKey);
    this.#subjects = new Subjects(paths, prefixes);
    // Removing the ending would split the histories of senders that already use such a URL.
    if ([pathKey, ...paths, ...prefixes].some((text) => /(^|\/)v1\/logs$/.test(text)))
      this.#warnings.add(APPENDED_PATH);
    if (paths.length === 0 && prefixes.length > 0) this.#warnings.add('key-prefix has no effect without key-field');
  }

  /** The warnings quote nothing from the records, so they may be logged. */
  get warnings(): string[] {
    return [...this.#warnings, ...this.#subjects.warnings];
  }

  /** The source comes first, so that nothing can take a record out of its source's history. */
  of({ sourceKeys, ownKeys, fieldAt }: SentRecord): string[] {
    const subjects = this.#subjects.keysOf(fieldAt);
    const keys = [...new Set([...this.#pathKeys, ...sourceKeys, ...(this.isPrivate ? [] : ownKeys), ...subjects])];
    if (keys.length > MAX_RECORD_KEYS) this.#warnings.add(TOO_MANY_KEYS);
    return keys.length > 0 ? keys : [DEFAULT_KEY];
  }
}
