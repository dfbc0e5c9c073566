import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';

export interface Forward {
  readonly url: string;
  close(): void;
}

/** Forwards a free port to the port of `url`, as `ssh -L` does. */
export async function forwardTo(url: string): Promise<Forward> {
  const server = createServer((near) => {
    const far = connect(Number(new URL(url).port), '127.0.0.1');
    near.pipe(far).pipe(near);
    near.on('error', () => undefined).on('close', () => far.destroy());
    far.on('error', () => near.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, close: () => void server.close() };
}
