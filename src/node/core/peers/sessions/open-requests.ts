import type { Clock, Timer } from '../../../base/common/time/clock.js';
import type { Incoming } from './link-watch.js';
import { LinkWatch, MAX_ANSWER_MS } from './link-watch.js';
import { WireError, type Body, type BodyCase, type BodyOf } from '../protocol/messages.js';

/** A transfer that has started may pause for this long, as real links sometimes do. */
const PAUSE_MS = 8_000;
/** Ids are uint32 on the wire, and 0 means no id. */
const MAX_ID = 0xffff_ffff;

/**
 * A request got no usable response. `reason` is one of:
 * - 'closed': the session ended.
 * - 'timeout': the peer was silent.
 * - 'slow': data was arriving, but the caller could not wait longer.
 * - 'wrong-answer': the response was of the wrong kind. The peer is at fault.
 * - 'unsupported': one of the nodes does not know this kind of request or response. Neither is at fault.
 */
export class RequestFailedError extends Error {
  override readonly name = 'RequestFailedError';

  constructor(
    readonly reason: 'timeout' | 'slow' | 'closed' | 'wrong-answer' | 'unsupported',
    kind: BodyCase,
  ) {
    super(`no answer to ${kind}: ${reason}`);
  }
}

interface OpenRequest {
  readonly kind: BodyCase;
  readonly expected: BodyCase;
  timer: Timer;
  resolve(value: unknown): void;
  reject(error: Error): void;
}

export interface OpenRequestsInit {
  readonly clock: Clock;
  readonly incoming: Incoming;
  /** Reports whether our requests may be queued locally behind data that the peer is still receiving. */
  readonly isSendingBlocked: () => boolean;
}

/** Our requests that are waiting for a response. */
export class OpenRequests {
  readonly #deps: OpenRequestsInit;
  readonly #open = new Map<number, OpenRequest>();
  #lastId = 0;

  constructor(deps: OpenRequestsInit) {
    this.#deps = deps;
  }

  get count(): number {
    return this.#open.size;
  }

  /**
   * Starts waiting for a response. See Session.request.
   * @returns the id that the request must carry, and the pending response.
   */
  add<C extends BodyCase>(
    kind: BodyCase,
    expected: C,
    timeoutMs: number,
    mayTakeLonger: () => boolean,
    isArriving: () => boolean,
  ): { readonly id: number; readonly answer: Promise<BodyOf<C>> } {
    const { clock } = this.#deps;
    const id = (this.#lastId = this.#lastId === MAX_ID ? 1 : this.#lastId + 1);
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    const isComing = this.#watchAnswer(kind);
    const endMs = clock.monotonicMs() + MAX_ANSWER_MS;
    const silenceOver = (): void => {
      const isSlow = (isComing() || isArriving()) && clock.monotonicMs() < endMs;
      if (isSlow && mayTakeLonger()) {
        request.timer = clock.after(timeoutMs, silenceOver);
        return;
      }
      this.#open.delete(id);
      reject(new RequestFailedError(isSlow ? 'slow' : 'timeout', kind));
    };
    const request: OpenRequest = { kind, expected, timer: clock.after(timeoutMs, silenceOver), resolve, reject };
    this.#open.set(id, request);
    return { id, answer: promise as Promise<BodyOf<C>> };
  }

  /**
   * Delivers a response.
   * @returns whether a request was waiting for it.
   * @throws WireError if the response is of the wrong kind.
   */
  answered(inReplyTo: number, body: Body | undefined): boolean {
    const request = this.#open.get(inReplyTo);
    if (request === undefined) return false;
    this.#open.delete(inReplyTo);
    request.timer.cancel();
    if (body === undefined || body.$case === 'unsupported') {
      request.reject(new RequestFailedError('unsupported', request.kind));
    } else if (body.$case === request.expected) request.resolve(body.value);
    else {
      request.reject(new RequestFailedError('wrong-answer', request.kind));
      throw new WireError('unexpected-message', `${body.$case} in answer to ${request.kind}`);
    }
    return true;
  }

  /** Rejects all open requests because the session has ended. */
  end(): void {
    for (const request of this.#open.values()) {
      request.timer.cancel();
      request.reject(new RequestFailedError('closed', request.kind));
    }
    this.#open.clear();
  }

  /** Returns a function, to be polled, that reports whether the response may still be on its way. */
  #watchAnswer(kind: BodyCase): () => boolean {
    const { clock, incoming, isSendingBlocked } = this.#deps;
    const link = new LinkWatch(incoming, clock);
    let { bytes } = incoming;
    let movedAtMs = -Infinity;
    return () => {
      const nowMs = clock.monotonicMs();
      if (link.lap()) movedAtMs = nowMs;
      const before = bytes;
      ({ bytes } = incoming);
      const isAlive = bytes > before;
      // Any received byte is reason to keep waiting in two cases: for a ping, whose sender decides how long to
      // wait, and for a request that may still be queued behind a block that we are sending.
      return nowMs - movedAtMs < PAUSE_MS || (isAlive && (kind === 'ping' || isSendingBlocked()));
    };
  }
}
