import { createHash } from 'node:crypto';
import { HEADER_BYTES } from '../../src/consensus/header.js';
import type { Channel, ChannelEvents } from '../../src/node/core/peers/sessions/channel.js';
import { decodeMessage, encodeMessage, type Body, type BodyOf } from '../../src/node/core/peers/protocol/messages.js';

/**
 * The two sides of a recording: a joiner that had only the genesis block, and the host that it fetched the chain from.
 */
export type Role = 'host' | 'joiner';

/** The messages that two nodes of a released version exchanged. */
export interface Recording {
  /** The host's blocks from height 1 on, in hex. */
  readonly blocks: readonly string[];
  readonly conversation: readonly { readonly from: Role; readonly bytes: string }[];
}

type Message = ReturnType<typeof decodeMessage>;

/**
 * Replays one side of a recording to a current node. The peer sends the recorded bytes, with two exceptions: responses
 * carry the ids of the current requests, and `blocks` responses are assembled from the recorded blocks.
 */
export class RecordedPeer implements Channel {
  readonly remoteHost = 'recorded';
  /** Every message that the node has sent to this peer. */
  readonly received: Message[] = [];
  closedBecause: string | undefined;
  readonly #recorded: readonly { readonly from: Role; readonly bytes: Buffer; readonly message: Message }[];
  #events: ChannelEvents | undefined;

  constructor(
    private readonly role: Role,
    private readonly recording: Recording,
  ) {
    this.#recorded = recording.conversation.map(({ from, bytes }) => {
      const raw = Buffer.from(bytes, 'hex');
      return { from, bytes: raw, message: decodeMessage(raw) };
    });
  }

  /** The requests that this side sent in the recording, in order, each with its recorded response. */
  get requests(): { readonly bytes: Buffer; readonly id: number; readonly answer: Body }[] {
    return this.#recorded.flatMap(({ from, bytes, message: { id } }) => {
      if (from !== this.role || id === 0) return [];
      const answer = this.#recorded.find((other) => other.from !== this.role && other.message.inReplyTo === id);
      return answer === undefined ? [] : [{ bytes, id, answer: answer.message.body! }];
    });
  }

  open(events: ChannelEvents): void {
    this.#events = events;
    if (this.role === 'joiner') this.deliver(this.#recordedBytes('hello'));
  }

  deliver(bytes: Uint8Array): void {
    queueMicrotask(() => this.#events!.message(bytes));
  }

  send(bytes: Uint8Array): boolean {
    const message = decodeMessage(bytes);
    this.received.push(message);
    const { id, body } = message;
    if (body?.$case === 'hello') {
      if (this.role === 'host') this.deliver(this.#recordedBytes('hello'));
      this.deliver(this.#recordedBytes('proof'));
    } else if (body?.$case === 'goodbye') this.closedBecause = body.value.reason;
    else if (id !== 0) this.deliver(encodeMessage({ id: 0, inReplyTo: id, body: this.#responseTo(body!) }));
    return true;
  }

  pause(): void {}

  resume(): void {}

  close(): void {}

  #recordedBytes(kind: Body['$case']): Buffer {
    return this.#recorded.find(({ from, message }) => from === this.role && message.body?.$case === kind)!.bytes;
  }

  #responseTo(request: Body): Body {
    if (request.$case === 'getBlocks') return { $case: 'blocks', value: this.#blocks(request.value) };
    const asked = this.#recorded.find(
      ({ from, message }) => from !== this.role && message.body?.$case === request.$case,
    );
    const answer = this.#recorded.find(
      ({ from, message }) => from === this.role && message.inReplyTo === asked?.message.id && message.inReplyTo !== 0,
    );
    if (answer === undefined) throw new Error(`the recording has no response to ${request.$case}`);
    return answer.message.body!;
  }

  #blocks({ hashes, startIndex, limit }: BodyOf<'getBlocks'>): BodyOf<'blocks'> {
    const all = this.recording.blocks.map((hex) => Buffer.from(hex, 'hex'));
    const asked =
      hashes.length === 0
        ? all.slice(Math.max(0, startIndex - 1), startIndex - 1 + limit)
        : hashes.flatMap((hash) => all.filter((raw) => hashOf(raw).equals(hash)));
    return { blocks: asked.map((raw) => ({ raw })) };
  }
}

function hashOf(block: Buffer): Buffer {
  const once = createHash('sha256').update(block.subarray(0, HEADER_BYTES)).digest();
  return createHash('sha256').update(once).digest();
}
