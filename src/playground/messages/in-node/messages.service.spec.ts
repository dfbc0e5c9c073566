import { expect, it, vi } from 'vitest';
import type { EventFeed } from '../../../node/api/events/event-feed.js';
import { systemClock } from '../../../node/base/common/time/clock.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import type { ChainService } from '../../../node/core/chain/chain.service.js';
import { encodeMessage, type Body } from '../../../node/core/peers/protocol/messages.js';
import type { ChannelEvents } from '../../../node/core/peers/sessions/channel.js';
import { messagesQuerySchema } from './message-schemas.js';
import { MessagesService } from './messages.service.js';
import { Recorder } from './recorder.js';

const ignore = (): void => undefined;

it.each([
  ['leaves out `routine`', [{}], 1],
  ['asks for routine messages', [{ routine: 'true' }], 1],
  ['declines routine messages', [{ routine: 'false' }], 0],
  ['shares the node with one that declines them', [{}, { routine: 'false' }], 1],
])('a reader that %s gets one event, for a ping or for the next message', async (_, queries, eventsAfterPing) => {
  const recorder = new Recorder(systemClock);
  const emit = vi.fn<EventFeed['emit']>();
  const config = { node: { nodeId: 'node-1' } } as NodeConfig;
  const feed = { emit } as unknown as EventFeed;
  const service = new MessagesService(config, systemClock, recorder, {} as ChainService, feed);
  let remote: ChannelEvents | undefined;
  const open = (events: ChannelEvents): void => void (remote = events);
  recorder
    .wrap({ remoteHost: '10.0.0.2', open, send: () => true, pause: ignore, resume: ignore, close: ignore })
    .open({ message: ignore, drained: ignore, closed: ignore });
  const receive = (body: Body): void => remote?.message(encodeMessage({ id: 0, inReplyTo: 0, body }));

  for (const query of queries) await service.read(messagesQuerySchema.parse({ ...query, notify: 'true' }));
  receive({ $case: 'ping', value: { tip: undefined } });
  expect(emit).toHaveBeenCalledTimes(eventsAfterPing);
  receive({ $case: 'mempool', value: { ids: [] } });
  expect(emit).toHaveBeenCalledTimes(1);
});
