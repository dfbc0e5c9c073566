import { PassThrough, Writable } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { waitFor } from '../../../../test/support/wait.js';
import { MAX_UNREAD_BYTES, SharedStream } from './shared-stream.js';

const url = 'http://node-2';

function share() {
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const node = writable.getWriter();
  const stream = vi.fn<(path: string, signal: AbortSignal) => Promise<typeof readable>>(async () => readable);
  const onUnused = vi.fn<() => void>();
  const shared = new SharedStream(url, { url, stream }, onUnused);
  const join = () => {
    const sink = new PassThrough();
    const messages: { kind: string; id?: string }[] = [];
    sink.on('data', (bytes) => messages.push(JSON.parse(String(bytes).slice('data: '.length))));
    shared.add(sink);
    onTestFinished(() => shared.remove(sink));
    const has = (count: number) => waitFor(`${count} messages have come`, () => messages.length >= count);
    return { sink, has, seen: () => messages.map(({ kind, id }) => id ?? kind) };
  };
  const emit = (id: string, text = '') => node.write(Buffer.from(`id: ${id}\ndata: ${JSON.stringify({ text })}\n\n`));
  return { shared, stream, onUnused, node, join, emit };
}

it('tells a later reader the state of the node, and gives it only later events', async () => {
  const { stream, node, join, emit } = share();
  const first = join();
  await emit('a');
  await first.has(2);
  const second = join();
  await emit('b');
  await node.write(Buffer.from('retry: 600000\n\n'));
  await node.close();
  await Promise.all([first.has(4), second.has(3)]);
  const third = join();
  await third.has(1);
  expect(first.seen()).toEqual(['joined', 'a', 'b', 'lost']);
  expect(second.seen()).toEqual(['joined', 'b', 'lost']);
  expect(third.seen()).toEqual(['lost']);
  expect(stream).toHaveBeenCalledOnce();
});

it("closes the node's stream only when the last reader has left", async () => {
  const { shared, stream, onUnused, join, emit } = share();
  const [first, second] = [join(), join()];
  await first.has(1);
  shared.remove(first.sink);
  await emit('a');
  await second.has(2);
  expect(onUnused).not.toHaveBeenCalled();
  shared.remove(second.sink);
  expect(onUnused).toHaveBeenCalledOnce();
  expect(stream.mock.calls[0]![1].aborted).toBe(true);
});

it('drops a reader that has stalled, and the others miss nothing', async () => {
  const { shared, join, emit } = share();
  const stalled = new Writable({ write: () => {} });
  shared.add(stalled);
  onTestFinished(() => shared.remove(stalled));
  const reader = join();
  const ids = Array.from({ length: 40 }, (_, n) => `e${n}`);
  for (const id of ids) await emit(id, 'x'.repeat(MAX_UNREAD_BYTES / 32));
  await reader.has(ids.length + 1);
  expect(reader.seen()).toEqual(['joined', ...ids]);
  expect(stalled.destroyed).toBe(true);
});
