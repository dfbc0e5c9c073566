import type { FeedEvent } from '../answers.js';
import type { Http } from '../http/http.js';
import { MinichainError, SilentNodeError } from '../minichain-error.js';
import { pause, retryDelay } from '../http/retry.js';
import { readMessages, SILENCE_MS } from './server-sent.js';

/** Delay before reconnecting if the node does not specify one. */
const RETRY_MS = 1_000;
/** This is low so that a user who watches a node soon sees that the node is back. */
const MAX_BACK_OFF_MS = 2_000;

/** An event and its id. Pass the id as `lastEventId` to resume after this event. */
export interface ReceivedEvent {
  readonly id: string;
  readonly event: FeedEvent;
}

export interface EventsOptions {
  /**
   * Start after the event with this id, such as the `eventId` of a response. By default only new events are yielded.
   */
  readonly lastEventId?: string | undefined;
  /** Aborting this signal ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
  /** Called each time the stream opens, before any of its events is yielded. */
  readonly onOpen?: (() => void) | undefined;
  /** Called each time the stream is interrupted. The client then reconnects. */
  readonly onBreak?: ((error: MinichainError) => void) | undefined;
  /**
   * Keep retrying even if the first attempt to open the stream fails, or the node refuses a request permanently. The
   * iteration then ends only when `signal` is aborted.
   */
  readonly isPatient?: boolean | undefined;
  /**
   * Reconnect if the stream delivers nothing for this long. A node sends a keep-alive every 15 s. The default is 45 s.
   */
  readonly silenceMs?: number | undefined;
}

export interface ReadOptions extends EventsOptions {
  /** Called when the first message of each stream arrives. A buffering proxy may pass on the headers alone. */
  readonly onFlow?: (() => void) | undefined;
}

/**
 * Yields the events of a node in order, and resumes an interrupted stream after the last event. A `reset` event means
 * that the node no longer has the missed events, so the caller must fetch its state again.
 * @throws MinichainError if the first stream cannot be opened, or a later one is refused permanently.
 */
export async function* readEvents(
  http: Pick<Http, 'stream' | 'url'>,
  { lastEventId, signal, onOpen, onFlow, onBreak, isPatient = false, silenceMs = SILENCE_MS }: ReadOptions,
): AsyncGenerator<ReceivedEvent, void, void> {
  let lastId = lastEventId;
  let retryMs = RETRY_MS;
  let failures = 0;
  let wasOpen = false;
  if (signal?.aborted) return;
  for (;;) {
    const stop = new AbortController();
    const combined = signal === undefined ? stop.signal : AbortSignal.any([signal, stop.signal]);
    const query = lastId === undefined ? '' : `?lastEventId=${encodeURIComponent(lastId)}`;
    let broken: MinichainError;
    try {
      const body = await http.stream(`/events${query}`, combined);
      wasOpen = true;
      onOpen?.();
      let isFlowing = false;
      for await (const message of readMessages(body, silenceMs)) {
        if (!isFlowing) onFlow?.();
        isFlowing = true;
        retryMs = message.retryMs ?? retryMs;
        lastId = message.id ?? lastId;
        failures = 0;
        if (message.data !== undefined) yield { id: lastId ?? '', event: eventOf(message.data, http.url) };
      }
      broken = new SilentNodeError('unreachable', http.url, 'ended the stream');
    } catch (error) {
      if (signal?.aborted) return;
      if (!(error instanceof MinichainError)) throw error;
      if (!isPatient && (!wasOpen || !error.isTransient)) throw error;
      broken = error;
    } finally {
      stop.abort();
    }
    onBreak?.(broken);
    try {
      await pause(Math.max(retryMs, retryDelay(broken, failures++, { maxBackOffMs: MAX_BACK_OFF_MS })), signal);
    } catch {
      return;
    }
  }
}

function eventOf(data: string, url: string): FeedEvent {
  try {
    return JSON.parse(data) as FeedEvent;
  } catch (cause) {
    throw new MinichainError({ code: 'not-a-node', detail: `${url} sends something other than events`, cause });
  }
}
