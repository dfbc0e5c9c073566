import { t } from '../../../common/texts.js';

/** Request timeout. It is much longer than a request takes on a classroom network. */
const LONGEST_MS = 10_000;

/** A failed request. The message is a sentence that says what is wrong and what to do. */
export class Refusal extends Error {
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

/** Error codes that a pupil can encounter, which have translations. For other codes, the server's message is shown. */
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

export async function refusalOf(answer: Response): Promise<Refusal> {
  const { code, detail } = (await answer.json()) as { readonly code: string; readonly detail: string };
  const known = CODES.find((each) => each === code);
  const seconds = Number(answer.headers.get('retry-after'));
  return new Refusal(code, known === undefined ? detail : t(`phone.refusal.${known}`, { seconds }));
}

/**
 * Sends a POST request to the room server.
 * @throws Refusal
 */
export async function ask<T>(path: string, body: object): Promise<T> {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), LONGEST_MS);
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  try {
    const answer = await fetch(path, { ...init, signal: late.signal });
    if (answer.ok) return (await answer.json()) as T;
    throw await refusalOf(answer);
  } catch (error) {
    if (error instanceof Refusal) throw error;
    throw new Refusal('unreachable', t('phone.unreachable'));
  } finally {
    clearTimeout(timer);
  }
}
