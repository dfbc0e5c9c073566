import type { Socket } from 'node:net';

/**
 * Finds the TCP socket beneath a TLS socket or an HTTP/2 session, neither of which exposes it. Holds only open sockets.
 */
export class TcpSockets {
  readonly #byEnds = new Map<string, Socket>();

  add(socket: Socket): void {
    const ends = endsOf(socket);
    this.#byEnds.set(ends, socket);
    socket.once('close', () => {
      if (this.#byEnds.get(ends) === socket) this.#byEnds.delete(ends);
    });
  }

  /** Returns undefined if the connection has closed or belongs to another server. */
  beneath(socket: Socket): Socket | undefined {
    return this.#byEnds.get(endsOf(socket));
  }
}

function endsOf({ localAddress, localPort, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${localPort} ${remoteAddress} ${remotePort}`;
}
