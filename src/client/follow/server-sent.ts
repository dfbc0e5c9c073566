import { createParser } from 'eventsource-parser';
import { connectionReason } from '../http/connection-reason.js';
import { MinichainError } from '../minichain-error.js';

/** Silence after which a stream counts as dead. A node sends a keep-alive comment every 15 s. */
export const SILENCE_MS = 45_000;
/** Size limit for one message. It is generous: a node's largest event has about 10,000 characters. */
const MAX_MESSAGE_CHARS = 1_048_576;

/** One field of a message. A message's id comes before its data. */
interface ServerSent {
  readonly id?: string;
  readonly data?: string;
  readonly retryMs?: number;
}

/**
 * Reads server-sent events (https://html.spec.whatwg.org/multipage/server-sent-events.html). Comments are skipped.
 * @throws MinichainError `unreachable` if the stream is interrupted, `timeout` if nothing arrives for `silenceMs`.
 */
export async function* readMessages(
  body: ReadableStream<Uint8Array>,
  silenceMs: number,
): AsyncGenerator<ServerSent, void, void> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  const parsed: ServerSent[] = [];
  const parser = createParser({
    maxBufferSize: MAX_MESSAGE_CHARS,
    onId: (id) => parsed.push({ id }),
    onEvent: ({ data }) => parsed.push({ data }),
    onRetry: (retryMs) => parsed.push({ retryMs }),
    onError: ({ type }) => {
      if (type === 'max-buffer-size-exceeded')
        throw new MinichainError({ code: 'not-a-node', detail: 'the stream contains an event that does not end' });
    },
  });
  try {
    for (;;) {
      const { done, value } = await readWithTimeout(reader, silenceMs);
      if (done) return;
      parser.feed(decoder.decode(value, { stream: true }));
      yield* parsed.splice(0);
    }
  } finally {
    // Ignore errors from cancel(), which rejects if the stream has already failed.
    await reader.cancel().catch(() => undefined);
  }
}

async function readWithTimeout(
  reader: ReadableStreamDefaultReader<Uint8Array>,
  silenceMs: number,
): Promise<Awaited<ReturnType<typeof reader.read>>> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const silence = new Promise<never>((_, reject) => {
    const detail = `nothing arrived for ${silenceMs / 1_000} s`;
    timer = setTimeout(() => reject(new MinichainError({ code: 'timeout', detail })), silenceMs);
  });
  try {
    return await Promise.race([reader.read(), silence]);
  } catch (cause) {
    if (cause instanceof MinichainError) throw cause;
    const detail = `the stream was interrupted (${connectionReason(cause)})`;
    throw new MinichainError({ code: 'unreachable', detail, cause });
  } finally {
    clearTimeout(timer);
  }
}
