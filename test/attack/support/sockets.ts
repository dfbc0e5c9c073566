import { connect, type Socket } from 'node:net';
import { afterEach } from 'vitest';

export interface ClientOptions {
  readonly port: number;
  /** Local address to connect from. The node treats each address as a separate host. */
  readonly from?: string;
  /** Text to send as soon as the connection is established. */
  readonly text?: string;
  /** Whether to read what the node sends. Defaults to false. */
  readonly reads?: boolean;
}

/** Returns the n-th loopback address, each of which acts as a separate host. */
export function hostAddress(n: number): string {
  const number = n + 2;
  return `127.0.${Math.floor(number / 250)}.${(number % 250) + 1}`;
}

let usedHosts = 0;

/** Reserves `count` hosts that this spec file has not used yet, and returns a function that cycles through them. */
export function newHosts(count: number): (n: number) => string {
  const first = usedHosts;
  usedHosts += count;
  return (n) => hostAddress(first + (n % count));
}

/** An attacker's connection and the data received on it. */
export class AttackSocket {
  received = '';
  /** Whether the node has closed the connection. Only reliable if the connection is being read. */
  isClosed = false;

  constructor(readonly socket: Socket) {
    socket.on('error', () => {});
    for (const event of ['end', 'close']) socket.on(event, () => (this.isClosed = true));
  }

  /** Resolves once the node has closed the connection. */
  async closed(): Promise<void> {
    if (!this.isClosed) await new Promise((resolve) => this.socket.once('end', resolve).once('close', resolve));
  }

  /** Status of the first response, or undefined if its status line has not been read. */
  get status(): number | undefined {
    const digits = /^HTTP\/1\.1 (\d{3})/.exec(this.received)?.[1];
    return digits === undefined ? undefined : Number(digits);
  }

  /** Reads the data that is already buffered, at most 64 KiB. */
  peek(): this {
    const chunk = this.socket.read() as Buffer | null;
    if (chunk !== null) this.received += chunk.toString('latin1');
    return this;
  }
}

/** Returns a factory for raw connections, which are closed after each test. */
export function useSockets() {
  const all: AttackSocket[] = [];
  afterEach(() => {
    for (const { socket } of all.splice(0)) socket.destroy();
  });
  return {
    /** Resolves once the connection is established or refused. */
    async open({ port, from, text = '', reads = false }: ClientOptions): Promise<AttackSocket> {
      const options = { port, host: '127.0.0.1', allowHalfOpen: true };
      const client = new AttackSocket(connect(from === undefined ? options : { ...options, localAddress: from }));
      all.push(client);
      const { socket } = client;
      await new Promise((resolve) => socket.once('connect', resolve).once('close', resolve));
      if (reads) socket.on('data', (chunk) => (client.received += chunk.toString('latin1')));
      else socket.pause();
      if (text !== '') socket.write(text);
      return client;
    },
  };
}

export function getRequest(path: string, method = 'GET'): string {
  return `${method} ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n`;
}
