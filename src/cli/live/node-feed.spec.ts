import { expect, it, onTestFinished, vi } from 'vitest';
import { STATUS } from '../../../test/support/cli-rig.js';
import { EventServer } from '../../../test/support/event-server.js';
import { waitFor } from '../../../test/support/wait.js';
import { NodeClient } from '../kit/ask/node-client.js';
import { NodeFeed } from './node-feed.js';

it('keeps the tip of an event that overtakes the response to a poll', async () => {
  const previous = { height: STATUS.height, hash: STATUS.tip };
  const tip = { height: previous.height + 1, hash: 'b'.repeat(64), chainWork: '1' };
  const server = await EventServer.start({
    '/status': () => STATUS,
    '/peers': () => ({ connected: 0, peers: [] }),
    '/forks?from=0': () => ({ tip: previous, from: 0, to: previous.height, runs: [], blocks: [] }),
  });
  const client = new NodeClient(server.url);
  const heard: string[] = [];
  const stop = new AbortController();
  const running = new NodeFeed(client, {
    snapshot: () => heard.push('snapshot'),
    event: ({ type }) => heard.push(type),
    figures: ({ status }) => heard.push(`height ${status.height}`),
    forks: () => undefined,
    lost: (reason) => heard.push(reason),
    found: () => undefined,
  }).run(stop.signal);
  onTestFinished(async () => {
    stop.abort();
    await running;
    await server.stop();
  });
  await waitFor('the snapshot arrives', () => heard.includes('snapshot'));

  const ask = client.ask.bind(client);
  vi.spyOn(client, 'ask').mockImplementationOnce(async (...request) => {
    const answer = await ask(...request);
    server.send({ type: 'tip', atMs: 2, tip, previous, connected: 1, reorg: null, afterSync: false });
    await waitFor('the tip event arrives', () => heard.includes('tip'));
    return answer;
  });
  server.send({ type: 'lab', atMs: 1, change: 'heal', text: 'Any event starts a poll' });
  await waitFor('the poll ends', () => heard.some((what) => what.startsWith('height')));
  expect(heard.find((what) => what.startsWith('height'))).toBe(`height ${tip.height}`);
});
