import { expect, it } from 'vitest';
import { readMessages, SILENCE_MS } from './server-sent.js';

async function read(...chunks: string[]): Promise<object[]> {
  const body = new ReadableStream<Uint8Array>({
    start(controller) {
      for (const chunk of chunks) controller.enqueue(Buffer.from(chunk));
      controller.close();
    },
  });
  const messages = [];
  for await (const message of readMessages(body, SILENCE_MS)) messages.push(message);
  return messages;
}

it('withholds the id of an event that is cut off, so that the next stream repeats the event', async () => {
  expect(await read('id: 1\ndata: a\n\n', 'id: 2\n', 'data: b\n')).toEqual([{ id: '1' }, { data: 'a' }]);
});

it('reports an id that comes without an event', async () => {
  expect(await read('retry: 500\nid: 7\n\n')).toEqual([{ retryMs: 500 }, { id: '7' }]);
});

it.each([
  ['one line', 'x'.repeat(600_000)],
  ['many lines', `${'x'.repeat(600_000)}\ndata: `],
])('refuses an endless event of %s', async (_, chunk) => {
  await expect(read('data: ', chunk, chunk)).rejects.toMatchObject({ code: 'not-a-node' });
});
