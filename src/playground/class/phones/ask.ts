import { t } from '../../../common/texts.js';

/** Much longer than a request takes in a room. */
const LONGEST_MS = 10_000;

/** Says in a sentence what is wrong and what to do. */
export class Refusal extends Error {
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

/** The refusals that a pupil can meet. Others are shown as the server words them. */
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

/** Posts to the server for the room. @throws Refusal */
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
