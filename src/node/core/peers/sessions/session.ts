import type { Clock } from '../../../base/common/time/clock.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import type { Channel } from './channel.js';
import {
  WireError,
  decodeMessage,
  encodeMessage,
  MESSAGES,
  type Body,
  type BodyCase,
  type BodyOf,
  type MessageKind,
} from '../protocol/messages.js';
import { safeDetail } from '../protocol/peer-text.js';
import { Incoming, LinkLoad, LinkWatch } from './link-watch.js';
import { OpenRequests, RequestFailedError } from './open-requests.js';
import { OutgoingMemory, OutgoingQueue } from './outgoing-queue.js';

const MAX_QUEUED_BYTES = 32 * 1024 * 1024;
const MAX_QUEUED_MESSAGES = 10_000;
const NOT_READ = 'peer does not read';
/**
 * While more bytes than this are queued, announcements to the peer are postponed so that our responses to it go first.
 */
const BEHIND_BYTES = 512 * 1024;
/** Fewer bytes than this between two messages may be the transport's own. */
const PARTIAL_MESSAGE_BYTES = 1024;

/** Handles one kind of message. If the message is a request, the return value is the response. */
export type Handler<C extends BodyCase> = (value: BodyOf<C>) => Body | void | Promise<Body | void>;
export type HandlerTable = { readonly [C in BodyCase]?: Handler<C> };

/** Counts messages by kind and direction, in encoded bytes. */
export interface TrafficMeter {
  sent(kind: BodyCase, bytes: number): void;
  received(kind: MessageKind, bytes: number): void;
  /** Every message of kind 'unknown' is also counted here. */
  receivedUnknown(role: UnknownRole): void;
}

/** The role of a received message whose body this version does not know. */
export type UnknownRole = 'notification' | 'request' | 'answer';

/** What a session reports to its owner. */
export interface SessionEvents {
  /** The peer broke a rule: a WireError or a RuleError, thrown by decoding or by a handler. */
  misbehaved(error: WireError | RuleError): void;
  /** One of our handlers threw any other error. The peer is not to blame. */
  failed(error: unknown, kind: BodyCase | undefined): void;
  closed(reason: string): void;
}

export interface SessionInit {
  readonly channel: Channel;
  readonly clock: Clock;
  readonly meter: TrafficMeter;
  readonly events: SessionEvents;
  /** A memory limit shared with other sessions. By default the session has its own limit. */
  readonly memory?: OutgoingMemory;
}

/**
 * A conversation between two nodes over a channel. Either side may send requests, responses and notifications,
 * regardless of which one dialled. A session knows nothing about chains. It matches responses to requests, calls
 * handlers and bounds the outgoing queue. `handlers` may be replaced during the session, for example after the Hello.
 */
export class Session {
  handlers: HandlerTable = {};
  /**
   * Decides whether to handle a message that is not a response to an open request. `body` is undefined for an unknown
   * kind.
   */
  gate: (body: Body | undefined, bytes: number) => boolean = () => true;
  /**
   * Returns the protocol feature that this kind of body requires and the peer lacks, or undefined if the body may be
   * sent.
   */
  missingFeature: (kind: BodyCase) => string | undefined = () => undefined;
  readonly #clock: Clock;
  readonly #meter: TrafficMeter;
  readonly #events: SessionEvents;
  readonly #requests: OpenRequests;
  readonly #queue: OutgoingQueue;
  readonly #channel: Channel;
  readonly #incoming: Incoming;
  readonly #load: LinkLoad;
  readonly #memory: OutgoingMemory;
  #holds = 0;
  #closed = false;

  constructor({ channel, clock, meter, events, memory = new OutgoingMemory(MAX_QUEUED_BYTES) }: SessionInit) {
    this.#clock = clock;
    this.#meter = meter;
    this.#events = events;
    this.#channel = channel;
    this.#incoming = new Incoming(this.#channel);
    this.#load = new LinkLoad(clock);
    const send = (bytes: Uint8Array): boolean => {
      this.#load.add(bytes.length);
      return channel.send(bytes);
    };
    this.#queue = new OutgoingQueue({ send }, MAX_QUEUED_BYTES, MAX_QUEUED_MESSAGES);
    this.#requests = new OpenRequests({
      clock,
      incoming: this.#incoming,
      isSendingBlocked: () => this.#queue.isBlocked,
    });
    this.#memory = memory;
    memory.add(this.#queue, () => this.#hangUp(NOT_READ));
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** Number of requests that are waiting for a response. */
  get pendingRequests(): number {
    return this.#requests.count;
  }

  /** Total size of the messages that are queued until the peer reads. */
  get queuedBytes(): number {
    return this.#queue.bytes;
  }

  /** Whether the queue is so long that a new announcement would only add to the delay. */
  get isBehind(): boolean {
    return this.#queue.bytes > BEHIND_BYTES;
  }

  /** Whether a message from the peer has begun to arrive. */
  get isReceiving(): boolean {
    return this.#incoming.partialBytes >= PARTIAL_MESSAGE_BYTES;
  }

  /** Whether data in either direction could be delaying a request or its response. */
  get isBusy(): boolean {
    return this.#load.isBusy || this.isReceiving || this.#queue.isBlocked;
  }

  get remoteHost(): string {
    return this.#channel.remoteHost;
  }

  get provenNodeId(): string | undefined {
    return this.#channel.provenNodeId;
  }

  /** See Channel.widen. */
  widen(maxBytes: number): void {
    this.#channel.widen?.(maxBytes);
  }

  /** Starts a watch that shows whether the peer is sending slowly or not at all. */
  watchLink(): LinkWatch {
    return new LinkWatch(this.#incoming, this.#clock);
  }

  /** See Channel.named. */
  named(nodeId: string): void {
    this.#channel.named?.(nodeId);
  }

  open(): void {
    this.#channel.open({
      message: (bytes) => this.#receive(bytes),
      drained: () => this.#queue.drained(),
      closed: (reason) => this.#end(reason),
    });
  }

  /**
   * Sends a request and waits for its response.
   * @param timeoutMs how long the peer may be silent. The timeout is extended while a large message is arriving, which
   * may be the response or a message ahead of it.
   * @param mayTakeLonger called before each extension. If it returns false, the request fails as `slow`.
   * @param isArriving extends the timeout too, for a caller that accepts a link below the minimum rate.
   * @throws RequestFailedError, including when the response is not of the kind `expected`.
   * @throws Error if the message requires a protocol feature that the peer lacks. The caller must check that first.
   */
  request<C extends BodyCase>(
    body: Body,
    expected: C,
    timeoutMs: number,
    mayTakeLonger: () => boolean = () => true,
    isArriving: () => boolean = () => false,
  ): Promise<BodyOf<C>> {
    this.#checkFeature(body);
    if (this.#closed) return Promise.reject(new RequestFailedError('closed', body.$case));
    const { id, answer } = this.#requests.add(body.$case, expected, timeoutMs, mayTakeLonger, isArriving);
    this.#send(id, 0, body);
    return answer;
  }

  /**
   * Sends a message that needs no response.
   * @throws Error if the message requires a protocol feature that the peer lacks. The caller must check that first.
   */
  notify(body: Body): void {
    this.#checkFeature(body);
    this.#send(0, 0, body);
  }

  /** Stops reading from the peer until each `hold` is matched by a `release`. */
  hold(): void {
    this.#holds += 1;
    if (this.#holds === 1 && !this.#closed) this.#channel.pause();
  }

  release(): void {
    this.#holds -= 1;
    if (this.#holds === 0 && !this.#closed) this.#channel.resume();
  }

  /**
   * Sends a Goodbye and ends the session.
   * @param detail what the peer did wrong. It leaves this node, so it must never describe a fault of our own.
   */
  close(reason: string, detail = ''): void {
    if (this.#closed) return;
    this.#send(0, 0, { $case: 'goodbye', value: { reason, detail: safeDetail(detail) } });
    this.#hangUp(reason);
  }

  #checkFeature({ $case }: Body): void {
    const feature = this.missingFeature($case);
    if (feature !== undefined) throw new Error(`${$case} for a peer without the feature ${feature}`);
  }

  #send(id: number, inReplyTo: number, body: Body): void {
    if (this.#closed) return;
    const bytes = encodeMessage({ id, inReplyTo, body });
    this.#meter.sent(body.$case, bytes.length);
    if (!this.#queue.push(bytes, MESSAGES[body.$case].isBulk === true)) this.#hangUp(NOT_READ);
    else if (this.#queue.bytes > 0) this.#memory.enforceLimit();
  }

  #receive(bytes: Uint8Array): void {
    if (this.#closed) return;
    this.#incoming.messageReceived(bytes.length);
    this.#load.add(bytes.length);
    let kind: BodyCase | undefined;
    try {
      const { id, inReplyTo, body } = decodeMessage(bytes);
      kind = body?.$case;
      this.#meter.received(kind ?? 'unknown', bytes.length);
      if (body === undefined) this.#meter.receivedUnknown(roleOf(id, inReplyTo));
      if (this.#requests.answered(inReplyTo, body)) return;
      // A response that arrives after its request has timed out is ignored without a penalty.
      if (this.gate(body, bytes.length) && inReplyTo === 0) this.#handle(id, body);
    } catch (error) {
      this.#blame(error, kind);
    }
  }

  #handle(id: number, body: Body | undefined): void {
    if (body === undefined) {
      if (id !== 0) this.#send(0, id, { $case: 'unsupported', value: {} });
      return;
    }
    const handler = this.handlers[body.$case] as Handler<BodyCase> | undefined;
    if (handler === undefined)
      throw new WireError(
        'unexpected-message',
        `${body.$case} is not expected now, or is a response without in_reply_to`,
      );
    const reply = (answer: Body | void): void => {
      if (answer === undefined || id === 0) return;
      this.#checkFeature(answer);
      this.#send(0, id, answer);
    };
    const result = handler(body.value);
    if (result instanceof Promise) result.then(reply).catch((error: unknown) => this.#blame(error, body.$case));
    else reply(result);
  }

  #blame(error: unknown, kind: BodyCase | undefined): void {
    if (this.#closed) return;
    if (error instanceof WireError || error instanceof RuleError) this.#events.misbehaved(error);
    else this.#events.failed(error, kind);
  }

  #hangUp(reason: string): void {
    if (this.#closed) return;
    this.#channel.close();
    this.#end(reason);
  }

  #end(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#queue.clear();
    this.#memory.remove(this.#queue);
    this.#requests.end();
    this.#events.closed(reason);
  }
}

function roleOf(id: number, inReplyTo: number): UnknownRole {
  if (inReplyTo !== 0) return 'answer';
  return id === 0 ? 'notification' : 'request';
}
