import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { EventServer } from '../../../test/support/event-server.js';
import { waitFor } from '../../../test/support/wait.js';
import type { FeedEvent } from '../../client/answers.js';
import { NodeClient } from '../kit/ask/node-client.js';
import { followEvents } from './event-stream.js';

let server: EventServer;
let stop: AbortController;
let following: Promise<void>;
let received: string[];

const lab = (text: string): FeedEvent => ({ type: 'lab', atMs: 1, change: 'heal', text });

function follow(url: string): void {
  following = followEvents(
    new NodeClient(url),
    {
      opened: () => received.push('opened'),
      event: (event, id) => received.push(`${id} ${event.type === 'lab' ? event.text : event.type}`),
      lost: (reason) => received.push(`lost: ${reason}`),
    },
    stop.signal,
  );
}

beforeEach(async () => {
  server = await EventServer.start();
  stop = new AbortController();
  received = [];
});

afterEach(async () => {
  stop.abort();
  await following;
  await server.stop();
});

const receives = (...what: readonly string[]): Promise<unknown> =>
  waitFor(`the listener receives ${what.join('; ')}`, () => received.join('\n').includes(what.join('\n')));

describe('followEvents', () => {
  it('emits each event with its id, however the stream is chunked', async () => {
    follow(server.url);
    await server.isRead();
    server.send(lab('one'));
    await receives('opened', 'boot-1 one');
    const text = `id: boot-2\nevent: lab\ndata: ${JSON.stringify(lab('two \u00fc'))}\n\n`;
    for (const piece of text.match(/.{1,7}/gsu)!) server.write(piece);
    await receives('boot-1 one', 'boot-2 two \u00fc');
  });

  it('resumes from the last event after a disconnect, and reports the disconnect once', async () => {
    follow(server.url);
    await server.isRead();
    server.send(lab('one'));
    await receives('boot-1 one');
    await server.stop();
    await receives('lost: connection lost');
    await server.startAgain();
    await server.isRead();
    server.send(lab('two'));
    await receives('lost: connection lost', 'opened', 'boot-2 two');
    expect(server.resumedFrom).toEqual([undefined, 'boot-1']);
  });

  it('reports an ended stream once, even if reconnecting is refused at first', async () => {
    follow(server.url);
    await server.isRead();
    server.status = 503;
    server.endStreams();
    await receives('opened', 'lost: it ended the stream');
    await waitFor('the client retries', () => server.resumedFrom.length > 1);
    server.status = 200;
    await receives('lost: it ended the stream', 'opened');
  });

  it('keeps retrying after a permanent error', async () => {
    server.status = 404;
    follow(server.url);
    await receives('lost: it refuses (HTTP 404): Not Found');
    server.status = 200;
    await receives('Not Found', 'opened');
  });

  it('waits for a node that has not started yet', async () => {
    await server.stop();
    follow(server.url);
    await receives('lost: connection refused');
    await server.startAgain();
    await receives('lost: connection refused', 'opened');
  });

  it('treats a malformed event as the end of the stream', async () => {
    follow(server.url);
    await server.isRead();
    server.write('data: {\u001b[2J\n\n');
    await waitFor('the stream is lost', () => received.some((line) => line.startsWith('lost: ')));
    expect(received.join('')).not.toContain('\u001b');
  });

  it('returns immediately when aborted, even while waiting to retry', async () => {
    await server.stop();
    follow(server.url);
    await receives('lost: connection refused');
    stop.abort();
    await following;
    await server.startAgain();
  });
});
