import type { ClientDuplexStream } from '@grpc/grpc-js';
import { systemClock } from '../../../base/common/time/clock.js';
import type { ChannelEvents } from '../sessions/channel.js';
import type { DialledSockets } from './dialled-sockets.js';
import { GrpcChannel } from './grpc-channel.js';
import type { PrivateApis } from './private-apis.js';

/** Time allowed for flushing sent data and closing the HTTP/2 session before the sockets are destroyed. */
const LINGER_MS = 1_000;

type Stream = ClientDuplexStream<Uint8Array, Uint8Array>;

export interface DialledChannelInit {
  readonly stream: Stream;
  readonly sockets: DialledSockets;
  readonly privateApis: PrivateApis;
  /** Frees the grpc-js client of this dial. */
  readonly closeClient: () => void;
  /** Converts the error text of grpc-js into a readable reason. Never rejects. */
  readonly explain: (details: string) => Promise<string>;
}

/** An outbound channel. Closing it also closes its TCP connection, even one that is not fully established. */
export class DialledChannel extends GrpcChannel {
  readonly #deps: DialledChannelInit;

  constructor(deps: DialledChannelInit) {
    const { stream, sockets, privateApis, closeClient } = deps;
    super(stream, sockets.link, privateApis, () => {
      closeClient();
      if (sockets.isAnswered) systemClock.after(LINGER_MS, () => sockets.destroy());
      else sockets.destroy();
    });
    this.#deps = deps;
  }

  override open(events: ChannelEvents): void {
    let isNode = false;
    super.open({
      message: (bytes) => {
        isNode = true;
        events.message(bytes);
      },
      drained: () => events.drained(),
      closed: (details) => {
        if (isNode) events.closed(details);
        else void this.#deps.explain(details).then((reason) => events.closed(reason));
      },
    });
  }

  override close(): void {
    if (this.#deps.sockets.isAnswered) super.close();
    // The server has not responded, so grpc-js has sent none of our messages yet and there is nothing to flush.
    else this.#deps.stream.cancel();
  }
}
