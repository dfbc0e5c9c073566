import { t } from '../../../common/text/texts.js';

/** Request timeout. It is much longer than a request takes on a classroom network. */
const TIMEOUT_MS = 10_000;

/** A failed request. The message is a sentence that says what is wrong and what to do. */
export class Refusal extends Error {
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

/**
 * The error codes that have translations, because a pupil can encounter them. For other codes, the server's message is
 * shown.
 */
const CODES = [
  'bad-name',
  'bad-text',
  'busy',
  'internal-error',
  'removed',
  'room-closed',
  'room-full',
  'too-many-requests',
  'unknown-guest',
  'waiting',
  'wrong-code',
] as const;

export async function refusalOf(response: Response): Promise<Refusal> {
  const { code, detail } = (await response.json()) as { readonly code: string; readonly detail: string };
  const known = CODES.find((each) => each === code);
  const seconds = Number(response.headers.get('retry-after'));
  return new Refusal(code, known === undefined ? detail : t(`phone.refusal.${known}`, { seconds }));
}

/**
 * Sends a POST request to the room server.
 * @throws Refusal
 */
export async function post<T>(path: string, body: object): Promise<T> {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), TIMEOUT_MS);
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  try {
    const response = await fetch(path, { ...init, signal: late.signal });
    if (response.ok) return (await response.json()) as T;
    throw await refusalOf(response);
  } catch (error) {
    if (error instanceof Refusal) throw error;
    throw new Refusal('unreachable', t('phone.unreachable'));
  } finally {
    clearTimeout(timer);
  }
}
