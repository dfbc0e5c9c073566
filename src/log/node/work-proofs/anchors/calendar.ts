import {
  decodeTimestamp,
  resultOf,
  type KnownPath,
  type OtsPath,
} from '../../../../consensus/proofs/bitcoin/ots-file.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';

/** The response size limit that OpenTimestamps clients apply. */
const MAX_RESPONSE_BYTES = 10_000;
const TIMEOUT_MS = 5_000;
/**
 * Limit on the steps from an anchor's root to Bitcoin; public calendars need about 90. A proof also needs up to 150
 * steps from the entry to the anchor's root. Together they must fit in the 255 steps that an .ots file may have.
 */
const MAX_STEPS = 100;

/**
 * A calendar failed or returned an invalid response. The message has no subject, because callers put the calendar's
 * address in front of it.
 */
export class CalendarError extends Error {
  override readonly name = 'CalendarError';
}

/**
 * Client for an OpenTimestamps calendar. The calendar is an untrusted third party, so its responses are limited in size
 * and time. It receives only a 32-byte hash.
 */
export class Calendar {
  /** The calendar's origin, such as https://alice.btc.calendar.opentimestamps.org. */
  readonly origin: string;

  constructor(
    url: string,
    private readonly timeoutMs = TIMEOUT_MS,
  ) {
    this.origin = new URL(url).origin;
  }

  /** Reports whether a URI from a proof refers to this calendar. */
  isAt(uri: string): boolean {
    return URL.parse(uri)?.origin === this.origin;
  }

  /**
   * Submits a hash, and returns the path from the hash to the calendar's pending attestation.
   * @throws CalendarError
   */
  async submit(hash: Buffer, signal: AbortSignal): Promise<KnownPath> {
    const response = await this.#request('/digest', signal, hash);
    const pendingPaths = pathsIn(response, hash).flatMap(({ steps, attestation }) =>
      attestation.kind === 'pending' ? [{ steps, attestation }] : [],
    );
    const own = pendingPaths.find(({ attestation }) => this.isAt(attestation.uri));
    if (own !== undefined) return own;
    const [other] = pendingPaths;
    throw new CalendarError(
      other === undefined
        ? 'returns no pending attestation'
        : `attests for ${other.attestation.uri}: put that address in anchor.calendars instead`,
    );
  }

  /**
   * Asks whether a pending attestation has reached Bitcoin.
   * @param path the path from `hash` to the pending attestation.
   * @returns the paths from `hash` to Bitcoin, or undefined while there are none.
   * @throws CalendarError
   */
  async complete(hash: Buffer, path: KnownPath, signal: AbortSignal): Promise<KnownPath[] | undefined> {
    const promised = resultOf(hash, path.steps);
    const response = await this.#request(`/timestamp/${promised.toString('hex')}`, signal);
    if (response === undefined) return undefined;
    const found = pathsIn(response, promised).flatMap(({ steps, attestation }): KnownPath[] =>
      attestation.kind === 'bitcoin' ? [{ steps: [...path.steps, ...steps], attestation }] : [],
    );
    if (found.length === 0) throw new CalendarError('names no Bitcoin block');
    if (found.some(({ steps }) => steps.length > MAX_STEPS)) throw new CalendarError('returns too many steps');
    return found;
  }

  async #request(path: string, signal: AbortSignal, body: Buffer): Promise<Buffer>;
  async #request(path: string, signal: AbortSignal): Promise<Buffer | undefined>;
  async #request(path: string, signal: AbortSignal, body?: Buffer): Promise<Buffer | undefined> {
    // AbortSignal.timeout() is avoided: combined with another signal, it may be garbage-collected before it fires.
    const end = new AbortController();
    const timer = setTimeout(() => end.abort(), this.timeoutMs);
    try {
      const response = await fetch(this.origin + path, {
        ...(body === undefined ? {} : { method: 'POST', body }),
        headers: { accept: 'application/vnd.opentimestamps.v1' },
        // Do not follow redirects, because one could lead to any host that this machine can reach.
        redirect: 'manual',
        signal: AbortSignal.any([signal, end.signal]),
      });
      if (response.status === 200) return await readAtMost(response, MAX_RESPONSE_BYTES);
      end.abort();
      if (response.status === 404 && body === undefined) return undefined;
      const isRedirect = response.status >= 300 && response.status <= 399;
      throw new CalendarError(
        isRedirect ? 'redirects elsewhere, which is not followed' : `returns HTTP ${response.status}`,
      );
    } catch (error) {
      if (error instanceof CalendarError) throw error;
      if (end.signal.aborted) throw new CalendarError(`did not respond within ${this.timeoutMs / 1_000} s`);
      const { cause, message } = error as Error;
      throw new CalendarError(`cannot be reached (${(cause as NodeJS.ErrnoException | undefined)?.code ?? message})`);
    } finally {
      clearTimeout(timer);
      end.abort();
    }
  }
}

async function readAtMost(response: Response, maxBytes: number): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const part of response.body ?? []) {
    length += part.length;
    if (length > maxBytes) throw new CalendarError(`returns more than ${maxBytes.toLocaleString('en-US')} bytes`);
    parts.push(part);
  }
  return Buffer.concat(parts);
}

/**
 * Parses a calendar's response.
 * @throws CalendarError if the response is not a timestamp of this message.
 */
function pathsIn(response: Buffer, message: Buffer): OtsPath[] {
  try {
    const paths = decodeTimestamp(response, message.length);
    for (const { steps } of paths) resultOf(message, steps);
    return paths;
  } catch (error) {
    if (error instanceof ProofError) throw new CalendarError(`returns a response that is ${error.message}`);
    throw error;
  }
}
