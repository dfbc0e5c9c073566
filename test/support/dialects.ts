import type { Channel, ChannelEvents } from '../../src/node/core/peers/sessions/channel.js';
import { numberField, numberOf, readFields, textField, writeFields, type RawField } from './protobuf-fields.js';

/**
 * Field numbers from peer.proto. MESSAGE lists those of PeerMessage, and the constants below it belong to the Hello and
 * Verdict bodies.
 */
const MESSAGE = {
  id: 1,
  inReplyTo: 2,
  hello: 3,
  peers: 7,
  verdict: 20,
  goodbye: 21,
  unsupported: 22,
} as const;
const HELLO_FEATURES = 8;
const VERDICT_RESULT = 1;
const RESULT_DUPLICATE = 2;
/** Numbers that no version of the protocol uses yet. */
const FUTURE = {
  body: 1_000,
  bodyField: 900,
  messageField: 901,
  verdictResult: 99,
  firstRequest: 0x8000_0000,
} as const;
/**
 * NewerDialect adds messages of a type that current nodes do not know. It does so once per this many ordinary messages.
 */
const NOVELTY_EVERY = 5;

interface Message {
  readonly id: number;
  readonly inReplyTo: number;
  /** Field number of the body, or 0 if the message has none. */
  readonly kind: number;
  readonly body: readonly RawField[];
}

/** Makes a real node speak another protocol version, by rewriting the messages that it sends and receives. */
export interface Dialect {
  /** Returns the messages to send instead of the node's message. */
  outgoing(message: Uint8Array): Uint8Array[];
  /** Returns the message to deliver instead of one received from `host`, or undefined to drop it. */
  incoming(message: Uint8Array, host: string): Uint8Array | undefined;
}

/** A peer that names no optional feature, like a node that a learner has written. */
export const WITHOUT_FEATURES: Dialect = {
  outgoing: (bytes) => [withoutFeatures(bytes)],
  incoming: withoutFeatures,
};

/**
 * A future protocol version with extra features, extra fields in every message, a new verdict and new message types.
 */
export class NewerDialect implements Dialect {
  /** How many items of each kind this dialect has sent that are unknown to current nodes. */
  readonly sent = { notifications: 0, requests: 0, answers: 0, fields: 0, enums: 0 };
  /** Number of this dialect's new requests that were answered with Unsupported. */
  refusals = 0;
  #messages = 0;

  outgoing(bytes: Uint8Array): Uint8Array[] {
    const message = readMessage(bytes);
    this.#messages += 1;
    if (message.kind === MESSAGE.peers && message.inReplyTo !== 0) {
      this.sent.answers += 1;
      return [novelty(0, message.inReplyTo)];
    }
    const rewritten = writeMessage({ ...message, body: this.#newer(message) }, [
      textField(FUTURE.messageField, 'more'),
    ]);
    this.sent.fields += 1;
    // Add the extra messages only now and then. They follow the ordinary message, because nothing may precede the
    // Hello. They are never added to a Goodbye, because nothing may follow it.
    if (message.kind === MESSAGE.goodbye || this.#messages % NOVELTY_EVERY > 0) return [rewritten];
    this.sent.notifications += 1;
    this.sent.requests += 1;
    this.sent.answers += 1;
    const id = FUTURE.firstRequest + this.#messages;
    return [rewritten, novelty(0, 0), novelty(id, 0), novelty(0, id)];
  }

  incoming(bytes: Uint8Array): Uint8Array | undefined {
    const { kind, inReplyTo } = readMessage(bytes);
    if (kind !== MESSAGE.unsupported || inReplyTo < FUTURE.firstRequest) return bytes;
    this.refusals += 1;
    return undefined;
  }

  #newer({ kind, body }: Message): RawField[] {
    const extra = textField(FUTURE.bodyField, 'of tomorrow');
    if (kind === MESSAGE.hello) {
      return [...body, ...['of-tomorrow', 'of.the-day-after'].map((name) => textField(HELLO_FEATURES, name)), extra];
    }
    if (kind !== MESSAGE.verdict || numberOf(body, VERDICT_RESULT) !== RESULT_DUPLICATE) return [...body, extra];
    this.sent.enums += 1;
    const others = body.filter(({ number }) => number !== VERDICT_RESULT);
    return [numberField(VERDICT_RESULT, FUTURE.verdictResult), ...others, extra];
  }
}

/** Wraps a node's end of a channel so that the node speaks the dialect. */
export class DialectChannel implements Channel {
  constructor(
    private readonly channel: Channel,
    private readonly dialect: Dialect,
  ) {}

  get remoteHost(): string {
    return this.channel.remoteHost;
  }

  get receivedBytes(): number | undefined {
    return this.channel.receivedBytes;
  }

  open(events: ChannelEvents): void {
    this.channel.open({
      message: (bytes) => {
        const message = this.dialect.incoming(bytes, this.remoteHost);
        if (message !== undefined) events.message(message);
      },
      drained: () => events.drained(),
      closed: (reason) => events.closed(reason),
    });
  }

  send(bytes: Uint8Array): boolean {
    return this.dialect
      .outgoing(bytes)
      .map((message) => this.channel.send(message))
      .every(Boolean);
  }

  pause(): void {
    this.channel.pause();
  }

  resume(): void {
    this.channel.resume();
  }

  close(): void {
    this.channel.close();
  }
}

/** Removes the feature list from a Hello. */
function withoutFeatures(bytes: Uint8Array): Uint8Array {
  const message = readMessage(bytes);
  if (message.kind !== MESSAGE.hello) return bytes;
  return writeMessage({ ...message, body: message.body.filter(({ number }) => number !== HELLO_FEATURES) });
}

function novelty(id: number, inReplyTo: number): Uint8Array {
  return writeMessage({ id, inReplyTo, kind: FUTURE.body, body: [textField(1, 'what only tomorrow knows')] });
}

function readMessage(bytes: Uint8Array): Message {
  const fields = readFields(bytes);
  const body = fields.find(({ number }) => number >= MESSAGE.hello);
  return {
    id: numberOf(fields, MESSAGE.id),
    inReplyTo: numberOf(fields, MESSAGE.inReplyTo),
    kind: body?.number ?? 0,
    body: body === undefined ? [] : readFields(body.bytes),
  };
}

function writeMessage({ id, inReplyTo, kind, body }: Message, more: readonly RawField[] = []): Uint8Array {
  return writeFields([
    numberField(MESSAGE.id, id),
    numberField(MESSAGE.inReplyTo, inReplyTo),
    { number: kind, type: 2, bytes: writeFields(body) },
    ...more,
  ]);
}
