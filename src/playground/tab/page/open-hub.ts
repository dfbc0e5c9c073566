// Replaces src/page/streams/open-hub.ts. The hub runs in the page, because a worker's `fetch` does not reach the nodes.
import { readEvents } from '../../../client/follow/events.js';
import { Http } from '../../../client/http/http.js';
import { EventHub } from '../../../page/streams/event-hub.js';
import type * as original from '../../../page/streams/open-hub.js';

export const openHub: typeof original.openHub = () => {
  const { port1, port2 } = new MessageChannel();
  new EventHub(({ url }, options) => readEvents(new Http(url), options)).attach(port1);
  port2.start();
  return Promise.resolve(port2);
};
