import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';

/** Handles a post to the proxy's `path`. If it returns no response, the proxy cuts the connection. */
export type OnPost = (deliver: () => Promise<Response>, earlierPosts: number) => Promise<Response | undefined>;

/** Starts a proxy for the node at `url`, and returns its address. It stops when the running test finishes. */
export async function startPaymentProxy(url: string, onPost: OnPost, path = '/payments'): Promise<string> {
  let posts = 0;
  const server = createServer((request, response) => {
    void text(request).then(async (body) => {
      const key = request.headers['idempotency-key'];
      const headers = {
        'content-type': 'application/json',
        ...(typeof key === 'string' && { 'idempotency-key': key }),
      };
      const init = body === '' ? {} : { method: 'POST', body, headers };
      const deliver = (): Promise<Response> => fetch(url + request.url, init);
      const answer = await (request.url === path ? onPost(deliver, posts++) : deliver());
      if (answer === undefined) response.destroy();
      else response.writeHead(answer.status).end(await answer.text());
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
