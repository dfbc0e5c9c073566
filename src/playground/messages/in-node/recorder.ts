// Keeps the recent messages of this node's sessions, as the bytes that crossed each channel.
//
// Recording decodes only a session's Hellos. Everything else is decoded when somebody reads it, so a node that nobody
// watches pays for one copy of each message. Readers take what is in the ring, and the node never waits for them.
import { randomUUID } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import type { Clock } from '../../../node/base/common/time/clock.js';
import { CLOCK } from '../../../node/base/common/injection-keys.js';
import { isNodeId } from '../../../node/base/config/node-id.js';
import type { Channel, ChannelEvents } from '../../../node/core/peers/sessions/channel.js';
import { decodeMessage, WireError } from '../../../node/core/peers/protocol/messages.js';

export const MAX_RECORDED_BYTES = 8 * 1024 * 1024;
/** The memory that a record needs beside the message. */
const RECORD_BYTES = 400;
const SESSION_ID_BYTES = 6;

export type Side = 'dialler' | 'acceptor';

export interface RecordedSession {
  /** The start of the dialler's nonce, so that both ends use the same id. */
  id: string;
  /** The peer's node id, or its host until its Hello has arrived. */
  peer: string;
  ownSide: Side;
  /** A session is `refused` if it has ended during its handshake. */
  state: 'opening' | 'opened' | 'refused';
}

export interface Recorded {
  readonly session: RecordedSession;
  readonly atMs: number;
  readonly isSent: boolean;
  /** The position among the session's messages in this direction, which is the same at both ends. */
  readonly index: number;
  /** An encoded message, or the reason why the session has ended. */
  readonly content: Uint8Array | string;
}

@Injectable()
export class Recorder {
  /** Distinguishes this process's numbers from those of an earlier one. */
  readonly run: string;
  readonly #records = new Map<number, Recorded>();
  #first = 1;
  #bytes = 0;
  #onNext: ((record: Recorded) => void) | undefined;

  constructor(@Inject(CLOCK) private readonly clock: Clock) {
    this.run = clock.nowMs().toString(36);
  }

  /** The number of records that were dropped to make room. */
  get dropped(): number {
    return this.#first - 1;
  }

  /** The kept records, oldest first. The first has the number `dropped + 1`. */
  get records(): Recorded[] {
    return [...this.#records.values()];
  }

  /** Calls `notify` once, after the next record. */
  onNext(notify: (record: Recorded) => void): void {
    this.#onNext = notify;
  }

  wrap(channel: Channel): Channel {
    return new RecordedChannel(channel, this.clock, (record) => this.#add(record));
  }

  #add(record: Recorded): void {
    this.#records.set(this.#first + this.#records.size, record);
    this.#bytes += sizeOf(record);
    while (this.#bytes > MAX_RECORDED_BYTES) {
      this.#bytes -= sizeOf(this.#records.get(this.#first)!);
      this.#records.delete(this.#first++);
    }
    const notify = this.#onNext;
    this.#onNext = undefined;
    notify?.(record);
  }
}

function sizeOf({ content }: Recorded): number {
  return RECORD_BYTES + content.length;
}

class RecordedChannel implements Channel {
  readonly #session: RecordedSession = { id: '', peer: '', ownSide: 'acceptor', state: 'opening' };
  #sent = 0;
  #received = 0;
  /** What was sent before anything has arrived. If nothing ever does, the dial has failed and nothing has crossed. */
  #unconfirmed: Recorded[] = [];
  #isClosed = false;

  constructor(
    private readonly inner: Channel,
    private readonly clock: Clock,
    private readonly add: (record: Recorded) => void,
  ) {}

  get remoteHost(): string {
    return this.inner.remoteHost;
  }

  get provenNodeId(): string | undefined {
    return this.inner.provenNodeId;
  }

  get receivedBytes(): number | undefined {
    return this.inner.receivedBytes;
  }

  widen(maxBytes: number): void {
    this.inner.widen?.(maxBytes);
  }

  named(nodeId: string): void {
    this.#session.state = 'opened';
    this.inner.named?.(nodeId);
  }

  open(events: ChannelEvents): void {
    this.inner.open({
      message: (bytes) => {
        this.#recordReceived(bytes);
        events.message(bytes);
      },
      drained: () => events.drained(),
      closed: (reason) => {
        this.#recordEnd(reason);
        events.closed(reason);
      },
    });
  }

  send(bytes: Uint8Array): boolean {
    const record = this.#recordOf(true, this.#sent++, ownCopy(bytes));
    if (this.#received > 0) this.add(record);
    else {
      if (record.index === 0) Object.assign(this.#session, { id: helloOf(bytes)?.id ?? '', ownSide: 'dialler' });
      this.#unconfirmed.push(record);
    }
    return this.inner.send(bytes);
  }

  pause(): void {
    this.inner.pause();
  }

  resume(): void {
    this.inner.resume();
  }

  close(): void {
    this.#recordEnd('closed by this node');
    this.inner.close();
  }

  #recordReceived(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    if (this.#received === 0) {
      const hello = helloOf(bytes);
      this.#session.id ||= hello?.id ?? randomUUID();
      this.#session.peer = hello !== undefined && isNodeId(hello.nodeId) ? hello.nodeId : this.inner.remoteHost;
      for (const record of this.#unconfirmed.splice(0)) this.add(record);
    }
    this.add(this.#recordOf(false, this.#received++, ownCopy(bytes)));
  }

  #recordEnd(reason: string): void {
    if (this.#session.state === 'opening') this.#session.state = 'refused';
    if (!this.#isClosed && this.#received > 0) this.add(this.#recordOf(true, this.#sent, reason));
    this.#isClosed = true;
  }

  #recordOf(isSent: boolean, index: number, content: Recorded['content']): Recorded {
    return { session: this.#session, atMs: this.clock.nowMs(), isSent, index, content };
  }
}

/** A view would keep its whole buffer alive, and so escape the limit on bytes. */
function ownCopy(bytes: Uint8Array): Uint8Array {
  return bytes.length === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes);
}

function helloOf(bytes: Uint8Array): { readonly id: string; readonly nodeId: string } | undefined {
  try {
    const { body } = decodeMessage(bytes);
    if (body?.$case !== 'hello') return undefined;
    return { id: body.value.nonce.toString('hex', 0, SESSION_ID_BYTES), nodeId: body.value.nodeId };
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
