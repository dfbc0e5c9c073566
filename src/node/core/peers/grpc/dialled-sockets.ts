import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { GrpcLink, type CreatedStream } from './grpc-link.js';

/** The dial to which the running code belongs, including asynchronous callbacks inside grpc-js. */
const current = new AsyncLocalStorage<DialledSockets>();

// Node publishes each client socket synchronously, within the call that creates it.
subscribe('net.client.socket', (message) => current.getStore()?.add((message as { readonly socket: Socket }).socket));
subscribe('http2.client.stream.created', (message) => {
  const { session } = (message as CreatedStream).stream;
  if (session !== undefined) current.getStore()?.link.attach(session);
});

/**
 * Tracks the TCP connections of one dial so that they can be destroyed. When a grpc-js client is closed, it leaks
 * connections on which HTTP/2 has not started yet. Such a socket would stay open for two minutes if the address is
 * unreachable, and forever if the server is silent.
 */
export class DialledSockets {
  /** The HTTP/2 connection that carries the stream. It is attached when the stream is created. */
  readonly link = new GrpcLink();
  readonly #all: Socket[] = [];
  #isOver = false;

  /**
   * Whether the server has sent any byte. An HTTP/2 server sends its first bytes immediately, and grpc-js sends no
   * message before it has received them.
   */
  get isAnswered(): boolean {
    return this.#all.some(({ bytesRead }) => bytesRead > 0);
  }

  /** The open sockets. There are several only while grpc-js tries the addresses of a host name. */
  get open(): readonly Socket[] {
    return this.#all.filter(({ destroyed }) => !destroyed);
  }

  /** Runs `dial` and tracks every socket that it opens, now or asynchronously. */
  collect<T>(dial: () => T): T {
    return current.run(this, dial);
  }

  add(socket: Socket): void {
    this.#all.push(socket);
    // Defer the destruction, because the socket starts connecting only after this call.
    if (this.#isOver) process.nextTick(() => socket.destroy());
  }

  destroy(): void {
    this.#isOver = true;
    for (const socket of this.#all) socket.destroy();
  }
}
