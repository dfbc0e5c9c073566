import { once } from 'node:events';
import { connect } from 'node:net';

export interface PostTarget {
  readonly port: number;
  readonly path: string;
  /** Additional header lines, each terminated by CR LF. */
  readonly headers?: string;
  /** Expected response status. */
  readonly status: number;
}

/**
 * Posts all bodies, which must be ASCII, over keep-alive connections. Each connection has one request in flight.
 * @returns requests per second.
 * @throws Error containing the response if a response has an unexpected status.
 */
export async function postRate(target: PostTarget, bodies: readonly string[], connections: number): Promise<number> {
  const waiting = bodies.values();
  const startMs = performance.now();
  await Promise.all(Array.from({ length: connections }, () => postEach(target, waiting)));
  return bodies.length / ((performance.now() - startMs) / 1000);
}

/**
 * Posts bodies over a raw socket. The client must be as light as possible, because it shares the cores with the server.
 */
async function postEach(
  { port, path, headers = '', status }: PostTarget,
  waiting: IterableIterator<string>,
): Promise<void> {
  const socket = connect(port, '127.0.0.1').setNoDelay();
  await once(socket, 'connect');
  const head = `POST ${path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n${headers}Content-Length: `;
  try {
    await new Promise<void>((resolve, reject) => {
      let received = '';
      const postNext = (): void => {
        const next = waiting.next();
        if (next.done === true) resolve();
        else socket.write(`${head}${next.value.length}\r\n\r\n${next.value}`);
      };
      socket.on('data', (chunk) => {
        received += chunk.toString('latin1');
        const end = received.indexOf('\r\n\r\n');
        const length = /content-length: (\d+)/i.exec(received)?.[1];
        if (end < 0 || length === undefined || received.length < end + 4 + Number(length)) return;
        if (!received.startsWith(`HTTP/1.1 ${status}`)) return reject(new Error(received));
        received = '';
        postNext();
      });
      socket.once('error', reject);
      socket.once('close', () => reject(new Error('the server closed the connection')));
      postNext();
    });
  } finally {
    socket.destroy();
  }
}
