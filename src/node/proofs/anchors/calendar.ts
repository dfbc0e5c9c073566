import { decodeTimestamp, resultOf, type KnownPath, type OtsPath } from '../../../consensus/proofs/bitcoin/ots-file.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';

/** As the readers of OpenTimestamps take them. */
const MAX_ANSWER_BYTES = 10_000;
const TIMEOUT_MS = 5_000;
/** Public calendars need about 90. A file may have 255, and the way from an entry to a root takes up to 150. */
const MAX_STEPS = 100;

/** A calendar did not do what it should. The message goes on after its address. */
export class CalendarError extends Error {
  override readonly name = 'CalendarError';
}

/** An OpenTimestamps calendar: a stranger, whose answers are bounded in size and time. It gets 32 bytes and nothing else. */
export class Calendar {
  /** Such as https://alice.btc.calendar.opentimestamps.org */
  readonly origin: string;

  constructor(
    url: string,
    private readonly timeoutMs = TIMEOUT_MS,
  ) {
    this.origin = new URL(url).origin;
  }

  /** Is this the calendar that a proof names? */
  isAt(uri: string): boolean {
    return URL.parse(uri)?.origin === this.origin;
  }

  /** Gives it a hash. @returns the way to its promise. @throws CalendarError */
  async submit(hash: Buffer, signal: AbortSignal): Promise<KnownPath> {
    const answer = await this.#request('/digest', signal, hash);
    const promises = pathsIn(answer, hash).flatMap(({ steps, attestation }) =>
      attestation.kind === 'pending' ? [{ steps, attestation }] : [],
    );
    const own = promises.find(({ attestation }) => this.isAt(attestation.uri));
    if (own !== undefined) return own;
    const [other] = promises;
    throw new CalendarError(
      other === undefined
        ? 'promises nothing'
        : `answers for ${other.attestation.uri}: name that one in anchor.calendars instead`,
    );
  }

  /**
   * Asks what has become of a promise.
   * @param path from `hash` to the promise.
   * @returns ways from `hash` to Bitcoin; undefined while there are none. @throws CalendarError
   */
  async complete(hash: Buffer, path: KnownPath, signal: AbortSignal): Promise<KnownPath[] | undefined> {
    const promised = resultOf(hash, path.steps);
    const answer = await this.#request(`/timestamp/${promised.toString('hex')}`, signal);
    if (answer === undefined) return undefined;
    const found = pathsIn(answer, promised).flatMap(({ steps, attestation }): KnownPath[] =>
      attestation.kind === 'bitcoin' ? [{ steps: [...path.steps, ...steps], attestation }] : [],
    );
    if (found.length === 0) throw new CalendarError('names no block of Bitcoin');
    if (found.some(({ steps }) => steps.length > MAX_STEPS)) throw new CalendarError('answers with too many steps');
    return found;
  }

  async #request(path: string, signal: AbortSignal, body: Buffer): Promise<Buffer>;
  async #request(path: string, signal: AbortSignal): Promise<Buffer | undefined>;
  async #request(path: string, signal: AbortSignal, body?: Buffer): Promise<Buffer | undefined> {
    // Not AbortSignal.timeout(): joined with another signal, it may be collected before it fires.
    const end = new AbortController();
    const timer = setTimeout(() => end.abort(), this.timeoutMs);
    try {
      const answer = await fetch(this.origin + path, {
        ...(body === undefined ? {} : { method: 'POST', body }),
        headers: { accept: 'application/vnd.opentimestamps.v1' },
        // It may lead to any machine that this one can reach.
        redirect: 'manual',
        signal: AbortSignal.any([signal, end.signal]),
      });
      if (answer.status === 200) return await readAtMost(answer, MAX_ANSWER_BYTES);
      end.abort();
      if (answer.status === 404 && body === undefined) return undefined;
      const isRedirect = answer.status >= 300 && answer.status <= 399;
      throw new CalendarError(
        isRedirect ? 'redirects elsewhere, which is not followed' : `answers HTTP ${answer.status}`,
      );
    } catch (error) {
      if (error instanceof CalendarError) throw error;
      if (end.signal.aborted) throw new CalendarError(`did not answer within ${this.timeoutMs / 1_000} s`);
      const { cause, message } = error as Error;
      throw new CalendarError(`cannot be reached (${(cause as NodeJS.ErrnoException | undefined)?.code ?? message})`);
    } finally {
      clearTimeout(timer);
      end.abort();
    }
  }
}

async function readAtMost(answer: Response, most: number): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const part of answer.body ?? []) {
    length += part.length;
    if (length > most) throw new CalendarError(`answers with more than ${most.toLocaleString('en-US')} bytes`);
    parts.push(part);
  }
  return Buffer.concat(parts);
}

/** @throws CalendarError for what is no timestamp of this message. */
function pathsIn(answer: Buffer, message: Buffer): OtsPath[] {
  try {
    const paths = decodeTimestamp(answer, message.length);
    for (const { steps } of paths) resultOf(message, steps);
    return paths;
  } catch (error) {
    if (error instanceof ProofError) throw new CalendarError(`answers what is ${error.message}`);
    throw error;
  }
}
