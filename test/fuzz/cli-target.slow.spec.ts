import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { cliTarget } from './cli-target.js';

it.each(['status', 'submit hello', 'mine 3'])('the fuzzed command `%s` reaches no running server', async (line) => {
  const requested: (string | undefined)[] = [];
  const server = createServer((request, response) => {
    requested.push(request.url);
    response.writeHead(404, { connection: 'close' }).end();
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const outcome = await cliTarget().run(Buffer.from([...line.split(' '), '--url', url].join('\0')));
  expect(requested).toEqual([]);
  expect(outcome).toBe('accepted');

  await fetch(`${url}/afterwards`);
  expect(requested).toEqual(['/afterwards']);
});
