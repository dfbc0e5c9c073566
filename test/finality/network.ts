import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';

/** The protobuf tag of `Hello.node_id`: field 3, length-delimited. */
const NODE_ID_TAG = 0x1a;

interface Connection {
  /** Undefined until the dialling node has sent its Hello. */
  from: string | undefined;
  readonly to: string;
  close(): void;
}

/**
 * TCP proxies that carry all traffic between nodes, so that the test can partition them.
 *
 * Each node advertises its proxy as its own address, so peer discovery reveals no way around the proxies. All connections come
 * from 127.0.0.1; a proxy identifies the dialling node by the name in its Hello, which is readable because the nodes use no TLS.
 */
export class Network {
  readonly #servers = new Map<string, Server>();
  readonly #connections = new Set<Connection>();
  #separated: ReadonlySet<string> = new Set();

  /** Returns the address at which other nodes reach the node that listens on `port`. */
  async addProxy(name: string, port: number): Promise<string> {
    const server = createServer((socket) => this.#relay(socket, name, port));
    this.#servers.set(name, server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** Breaks all connections between these nodes and the rest, and refuses new ones until heal(). */
  separate(names: readonly string[]): void {
    this.#separated = new Set(names);
    for (const connection of this.#connections) if (this.#isCut(connection)) connection.close();
  }

  heal(): void {
    this.#separated = new Set();
  }

  close(): void {
    for (const server of this.#servers.values()) server.close();
    for (const connection of this.#connections) connection.close();
  }

  #isCut({ from, to }: Connection): boolean {
    return from !== undefined && this.#separated.has(from) !== this.#separated.has(to);
  }

  #relay(caller: Socket, to: string, port: number): void {
    const callee = connect(port, '127.0.0.1');
    const connection: Connection = {
      from: undefined,
      to,
      close: () => {
        this.#connections.delete(connection);
        caller.destroy();
        callee.destroy();
      },
    };
    this.#connections.add(connection);
    for (const socket of [caller, callee]) {
      socket.setNoDelay();
      for (const event of ['error', 'close']) socket.on(event, () => connection.close());
    }

    let opening = Buffer.alloc(0);
    caller.on('data', (bytes: Buffer) => {
      if (connection.from === undefined) {
        opening = Buffer.concat([opening, bytes]);
        connection.from = this.#senderOf(opening);
      }
      if (this.#isCut(connection)) connection.close();
      else callee.write(bytes);
    });
    callee.pipe(caller);
  }

  #senderOf(opening: Buffer): string | undefined {
    return [...this.#servers.keys()].find((name) =>
      opening.includes(Buffer.concat([Buffer.of(NODE_ID_TAG, name.length), Buffer.from(name)])),
    );
  }
}
