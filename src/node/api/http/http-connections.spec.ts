import type { RequestListener } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { HttpConnections } from './http-connections.js';

const GET = 'GET / HTTP/1.1\r\nHost: x\r\n\r\n';
const LAST = GET.replace('\r\n\r\n', '\r\nConnection: close\r\n\r\n');

async function serve(answer: RequestListener): Promise<number> {
  const server = new HttpConnections('127.0.0.1', { total: 10, perAddress: 10 }).serverFactory(answer);
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

describe('pipelined requests', () => {
  it('are delivered in full, even if the server must wait for the client to read its responses', async () => {
    const port = await serve((request, response) => {
      void text(request).then((body) => response.end(`<${body}>`.padEnd(40_000)));
    });
    const bodies = Array.from({ length: 15 }, (_, n) => String.fromCodePoint(97 + n).repeat(n * 7_001));
    const posts = bodies.map((body) => `POST / HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
    const client = connect(port, '127.0.0.1').pause();
    client.write(posts.join('') + LAST);
    for (let turn = 0; turn < 100; turn++) await nextTurn();
    const answers = await text(client);
    expect(answers.match(/<\w*>/g)).toEqual([...bodies.map((body) => `<${body}>`), '<>']);
  });
});
