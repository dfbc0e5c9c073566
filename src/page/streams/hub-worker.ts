import { readEvents } from '../../client/follow/events.js';
import { Http } from '../../client/http/http.js';
import { EventHub } from './event-hub.js';

const SWEEP_MS = 10_000;

const hub = new EventHub(({ url, token }, options) => readEvents(new Http(url, { token }), options));

// A shared worker gets one port per tab. In a dedicated worker, the global scope acts as the port.
if ('onconnect' in globalThis) addEventListener('connect', (event) => hub.attach((event as MessageEvent).ports[0]!));
else hub.attach(globalThis);

function sweep(): void {
  hub.sweep();
  setTimeout(sweep, SWEEP_MS);
}
sweep();
