import { batch, signal } from '@preact/signals';
import { t } from '../../../common/texts.js';
import { loadTexts } from '../../../page/language/language.jsx';
import { ask, Refusal, refusalOf } from './ask.js';
import { keep, recall } from '../../../page/language/kept.js';
import type { Found, Work } from './messages.js';
import { limitOf } from './odds.js';

/** How the phone stands with the room. */
export interface Me {
  /** A secret, with which the phone goes on after a lost connection. */
  readonly id: string;
  readonly number: number;
  readonly name: string;
  /** `waiting`: the teacher reads names first. `hidden`: others see the number only. */
  readonly state: 'here' | 'waiting' | 'hidden' | 'removed';
  readonly mode?: 'all' | 'fastest';
  readonly blocks?: number;
}

export interface Finder {
  readonly height: number;
  /** null: a node found it. */
  readonly number: number | null;
  readonly name: string;
}

interface Room {
  readonly guests: number;
  /** The last ones. */
  readonly blocks: readonly Finder[];
}

type Verdict =
  | { readonly kind: 'block' | 'share' }
  | { readonly kind: 'late' | 'duplicate' | 'too-weak' | 'refused'; readonly detail: string };

/** The server says something at least this often; otherwise the line is dead, and no browser notices. */
const SILENCE_MS = 60_000;
const RETRY_MS = 3_000;
const NOTICE_MS = 12_000;
/** Whoever was sent back to the start may look at the phone much later. */
export const LONG_NOTICE_MS = 600_000;

/** Nothing can be said before this. */
export const textsLoaded = loadTexts('first');

/** The code in the link that was scanned. */
export const roomCode = new URLSearchParams(location.search).get('r') ?? '';
/** Each class has its own, so that a phone is nobody's guest in the next one. */
const KEY = `minichain guest ${roomCode}`;

export const me = signal<Me | undefined>(recallMe());
export const work = signal<Work | undefined>(undefined);
export const room = signal<Room>({ guests: 0, blocks: [] });
export const link = signal<'connecting' | 'live' | 'lost'>('connecting');
export const isOver = signal(false);
/** Another tab of this browser goes on as the same guest. */
export const isElsewhere = signal(false);
export const lastName = signal('');
/** The block that this phone found last. */
export const ownBlock = signal<number | undefined>(undefined);
/** What happened to what the phone has found or written. */
export const notice = signal('');

/** A phone that loads the page again, or scans the code again, is still the same guest. */
function recallMe(): Me | undefined {
  const kept = recall(KEY);
  return kept === undefined ? undefined : (JSON.parse(kept) as Me);
}

function remember(next: Me | undefined): void {
  me.value = next;
  keep(KEY, next && JSON.stringify(next));
}

let end: ReturnType<typeof setTimeout> | undefined;

/** @param ms how long it can be read. */
export function tell(text: string, ms = NOTICE_MS): void {
  clearTimeout(end);
  notice.value = text;
  end = setTimeout(() => (notice.value = ''), ms);
}

/** @throws Refusal */
export async function join(code: string, name: string, triesPerSecond: number): Promise<void> {
  const rate = triesPerSecond > 0 ? { rate: Math.round(triesPerSecond) } : {};
  const guest = await ask<Me>('join', { code, name, ...rate });
  notice.value = '';
  remember(guest);
  follow();
}

/** Forgets who this phone was, but for the name. */
export function leave(): void {
  close();
  batch(() => {
    lastName.value = me.value?.name ?? '';
    remember(undefined);
    ownBlock.value = undefined;
    isOver.value = false;
  });
}

let stream: EventSource | undefined;
let silence: ReturnType<typeof setTimeout> | undefined;
let retry: ReturnType<typeof setTimeout> | undefined;

function close(): void {
  clearTimeout(silence);
  clearTimeout(retry);
  stream?.close();
  stream = undefined;
  work.value = undefined;
}

/** What the room's server says, by the names of its events. */
const HEARD = {
  work: (next: Work) => (work.value = next),
  room: (next: Room) => (room.value = next),
  you: (next: Omit<Me, 'id'>) => {
    remember({ ...me.value!, ...next });
    if (next.state === 'removed') close();
  },
  block: ({ yours, height }: Finder & { readonly yours: boolean }) => {
    if (yours) ownBlock.value = height;
  },
  elsewhere: () => {
    close();
    isElsewhere.value = true;
  },
  end: () => {
    close();
    isOver.value = true;
  },
};

/** Hears from the room as long as somebody sees the page. */
export function follow(): void {
  close();
  isElsewhere.value = false;
  if (me.value === undefined || me.value.state === 'removed' || isOver.value || document.hidden) return;
  const source = new EventSource(`work/${me.value.id}`);
  stream = source;
  for (const [name, apply] of Object.entries(HEARD) as [string, (data: unknown) => void][]) {
    source.addEventListener(name, ({ data }: MessageEvent<string>) => {
      link.value = 'live';
      listenOn();
      apply(JSON.parse(data));
    });
  }
  source.addEventListener('error', () => {
    work.value = undefined;
    link.value = 'lost';
    // Otherwise the browser tries again by itself.
    if (source.readyState === EventSource.CLOSED) retry = setTimeout(() => void findOut(), RETRY_MS);
  });
  listenOn();
}

function listenOn(): void {
  clearTimeout(silence);
  silence = setTimeout(follow, SILENCE_MS);
}

/** An event stream does not say why it was refused. */
async function findOut(): Promise<void> {
  const end = new AbortController();
  try {
    const answer = await fetch(`work/${me.value?.id}`, { signal: end.signal });
    if (!answer.ok) {
      const { message } = await refusalOf(answer);
      // The node may have been started again, and then knows nobody.
      if (answer.status === 404 || answer.status === 403) leave();
      tell(message, LONG_NOTICE_MS);
    }
  } catch {
    // Still out of reach.
  } finally {
    end.abort();
  }
  follow();
}

/** What the phone has found goes to the teacher's node, which checks it. */
export async function handIn({ job, nonce, hash }: Found): Promise<void> {
  const { id } = me.value ?? {};
  if (id === undefined) return;
  try {
    const verdict = await ask<Verdict>('found', { id, work: job.work, nonce });
    // Most finds are only shares. Of those that come too late nobody has to know, nor of what comes after one's own block.
    const isLoss = hash < limitOf(job.tries) && ownBlock.value !== job.height;
    if ('detail' in verdict && (verdict.kind !== 'late' || isLoss)) {
      tell(t(`phone.verdict.${verdict.kind}`, { height: String(job.height), detail: verdict.detail }));
    }
  } catch (error) {
    if (error instanceof Refusal && error.code !== 'unreachable') tell(error.message);
  }
}

/** @throws Refusal */
export async function write(text: string): Promise<void> {
  await ask('entries', { id: me.value!.id, text });
}
