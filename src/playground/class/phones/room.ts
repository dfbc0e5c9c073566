import { batch, signal, type ReadonlySignal } from '@preact/signals';
import { t } from '../../../common/text/texts.js';
import { loadTexts } from '../../../page/language/language.jsx';
import { post, Refusal, refusalOf } from './ask.js';
import { keep, recall } from '../../../page/language/kept.js';
import type { Found, Work } from './messages.js';
import { limitOf } from './odds.js';

export interface Me {
  /** The secret with which the phone resumes after a lost connection. */
  readonly id: string;
  readonly number: number;
  readonly name: string;
  /** `waiting`: the teacher has yet to approve the name. `hidden`: other guests see only the number. */
  readonly state: 'here' | 'waiting' | 'hidden' | 'removed';
  readonly mode?: 'all' | 'fastest';
  readonly blocks?: number;
}

export interface Finder {
  readonly height: number;
  /** The guest's number, or null if a node mined the block. */
  readonly number: number | null;
  readonly name: string;
}

interface Room {
  readonly guests: number;
  /** The most recent blocks. */
  readonly blocks: readonly Finder[];
}

type SubmitResult =
  | { readonly kind: 'block' | 'share' }
  | { readonly kind: 'late' | 'duplicate' | 'too-weak' | 'refused'; readonly detail: string };

/**
 * The server sends something at least this often. After a longer silence the page treats the connection as dead,
 * because browsers do not detect that themselves.
 */
const SILENCE_MS = 60_000;
const RETRY_MS = 3_000;
const NOTICE_MS = 12_000;
/**
 * Display time for important notices. It is long, because a user who was sent back to the join form may not look at the
 * phone until much later.
 */
export const LONG_NOTICE_MS = 600_000;

/** Resolves when the translations are loaded. No text can be shown before then. */
export const textsLoaded = loadTexts('first');

/** The room code from the scanned link. */
export const roomCode = new URLSearchParams(location.search).get('r') ?? '';
const KEYS = { guest: 'minichain guest', code: 'minichain room' };

const ownMe = signal<Me | undefined>(recallMe());
export const me: ReadonlySignal<Me | undefined> = ownMe;
const ownWork = signal<Work | undefined>(undefined);
export const work: ReadonlySignal<Work | undefined> = ownWork;
const ownRoom = signal<Room>({ guests: 0, blocks: [] });
export const room: ReadonlySignal<Room> = ownRoom;
const ownLink = signal<'connecting' | 'live' | 'lost'>('connecting');
export const link: ReadonlySignal<'connecting' | 'live' | 'lost'> = ownLink;
const ownIsOver = signal(false);
export const isOver: ReadonlySignal<boolean> = ownIsOver;
const ownIsElsewhere = signal(false);
/** Whether another tab of this browser has taken over as the same guest. */
export const isElsewhere: ReadonlySignal<boolean> = ownIsElsewhere;
const ownLastName = signal('');
export const lastName: ReadonlySignal<string> = ownLastName;
const foundBlock = signal<number | undefined>(undefined);
/** Height of the last block that this phone found. */
export const ownBlock: ReadonlySignal<number | undefined> = foundBlock;

export function dismissOwnBlock(): void {
  foundBlock.value = undefined;
}

const ownNotice = signal('');
/** Status message about the phone's last submitted nonce or text. */
export const notice: ReadonlySignal<string> = ownNotice;

/**
 * Loads the stored identity, so that the phone is still the same guest after reloading the page or scanning the QR code
 * again, even if it has joined by typing the code. A link with another code belongs to another class.
 */
function recallMe(): Me | undefined {
  if (roomCode !== '' && roomCode.toUpperCase() !== recall(KEYS.code)) return undefined;
  const kept = recall(KEYS.guest);
  return kept === undefined ? undefined : (JSON.parse(kept) as Me);
}

function remember(next: Me | undefined): void {
  ownMe.value = next;
  keep(KEYS.guest, next && JSON.stringify(next));
}

let end: ReturnType<typeof setTimeout> | undefined;

/**
 * Shows a notice.
 * @param ms how long the notice stays visible.
 */
export function showNotice(text: string, ms = NOTICE_MS): void {
  clearTimeout(end);
  ownNotice.value = text;
  end = setTimeout(() => (ownNotice.value = ''), ms);
}

/** @throws Refusal */
export async function join(code: string, name: string, triesPerSecond: number): Promise<void> {
  const rate = triesPerSecond > 0 ? { rate: Math.round(triesPerSecond) } : {};
  const guest = await post<Me>('join', { code, name, ...rate });
  ownNotice.value = '';
  keep(KEYS.code, code.toUpperCase());
  remember(guest);
  // After a wrong code in the link, a reload must find the right one.
  history.replaceState(null, '', `?r=${encodeURIComponent(code)}`);
  follow();
}

/** Forgets this phone's guest identity, but keeps the name for the join form. */
export function leave(): void {
  close();
  batch(() => {
    ownLastName.value = me.value?.name ?? '';
    remember(undefined);
    foundBlock.value = undefined;
    ownIsOver.value = false;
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
  ownWork.value = undefined;
}

const EVENT_HANDLERS = {
  work: (next: Work) => (ownWork.value = next),
  room: (next: Room) => (ownRoom.value = next),
  you: (next: Omit<Me, 'id'>) => {
    remember({ ...me.value!, ...next });
    if (next.state === 'removed') close();
  },
  block: ({ yours, height }: Finder & { readonly yours: boolean }) => {
    if (yours) foundBlock.value = height;
  },
  elsewhere: () => {
    close();
    ownIsElsewhere.value = true;
  },
  end: () => {
    close();
    ownIsOver.value = true;
  },
};

/** Opens the room's event stream, or closes it if the page is hidden. */
export function follow(): void {
  close();
  ownIsElsewhere.value = false;
  if (me.value === undefined || me.value.state === 'removed' || isOver.value || document.hidden) return;
  const source = new EventSource(`work/${me.value.id}`);
  stream = source;
  for (const [name, apply] of Object.entries(EVENT_HANDLERS) as [string, (data: unknown) => void][]) {
    source.addEventListener(name, ({ data }: MessageEvent<string>) => {
      ownLink.value = 'live';
      resetSilenceTimer();
      apply(JSON.parse(data));
    });
  }
  source.addEventListener('error', () => {
    ownWork.value = undefined;
    ownLink.value = 'lost';
    // The browser reconnects by itself unless it has closed the stream permanently, so only that case needs a retry.
    if (source.readyState === EventSource.CLOSED) retry = setTimeout(() => void diagnoseAndReconnect(), RETRY_MS);
  });
  resetSilenceTimer();
}

function resetSilenceTimer(): void {
  clearTimeout(silence);
  silence = setTimeout(follow, SILENCE_MS);
}

/**
 * Requests the event stream again with fetch to learn why the server rejected it, which EventSource does not reveal.
 * Then reconnects.
 */
async function diagnoseAndReconnect(): Promise<void> {
  const end = new AbortController();
  try {
    const response = await fetch(`work/${me.value?.id}`, { signal: end.signal });
    if (!response.ok) {
      const { message } = await refusalOf(response);
      // The node rejects this guest, perhaps because it has restarted and forgotten all guests. Return to the join
      // form.
      if (response.status === 404 || response.status === 403) leave();
      showNotice(message, LONG_NOTICE_MS);
    }
  } catch {
    // The server is still unreachable.
  } finally {
    end.abort();
  }
  follow();
}

/** Submits a nonce to the teacher's node, which validates it. */
export async function submitNonce({ job, nonce, hash }: Found): Promise<void> {
  const { id } = me.value ?? {};
  if (id === undefined) return;
  try {
    const result = await post<SubmitResult>('found', { id, work: job.work, nonce });
    // Most nonces are only shares, so it does not matter if they arrive late. Tell the user about a late nonce only if
    // it was good enough for a block, and this phone did not find the block at that height itself.
    const isLoss = hash < limitOf(job.tries) && ownBlock.value !== job.height;
    if ('detail' in result && (result.kind !== 'late' || isLoss)) {
      showNotice(t(`phone.verdict.${result.kind}`, { height: String(job.height), detail: result.detail }));
    }
  } catch (error) {
    if (error instanceof Refusal && error.code !== 'unreachable') showNotice(error.message);
  }
}

/** @throws Refusal */
export async function write(text: string): Promise<void> {
  await post('entries', { id: me.value!.id, text });
}
