import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { EventServer } from '../../../test/support/event-server.js';
import { waitFor } from '../../../test/support/wait.js';
import { readEvents } from '../../client/follow/events.js';
import { Http } from '../../client/http/http.js';
import type { FeedEvent } from '../../client/answers.js';
import { EventHub } from './event-hub.js';
import type { HubMessage, TabMessage } from './messages.js';

const LATER_MS = 200_000;

const sync = (height: number): FeedEvent =>
  ({ type: 'sync', atMs: 0, state: 'blocks', height, targetHeight: 9 }) as FeedEvent;

describe('EventHub', () => {
  let server: EventServer;
  let hub: EventHub;
  let silenceMs: number | undefined;
  const ports: MessagePort[] = [];
  beforeEach(async () => {
    silenceMs = undefined;
    server = await EventServer.start();
    hub = new EventHub(({ url }, options) => readEvents(new Http(url), { ...options, silenceMs }));
  });
  afterEach(async () => {
    for (const port of ports) port.postMessage({ kind: 'bye' } satisfies TabMessage);
    await waitFor('all streams have ended', () => server.streams === 0);
    for (const port of ports.splice(0)) port.close();
    await server.stop();
  });

  /** Opens a tab that records the hub's messages as strings such as "joined" or "event 3". */
  function openTab(): {
    received: string[];
    send: (message: TabMessage) => void;
    setVisible: (isVisible: boolean) => void;
  } {
    const { port1, port2 } = new MessageChannel();
    ports.push(port1);
    const received: string[] = [];
    port1.addEventListener('message', ({ data }: MessageEvent<HubMessage>) => {
      if (data.kind === 'event') received.push(`event ${(data.event as { height: number }).height}`);
      else if (data.kind !== 'ready' && data.kind !== 'flowing') received.push(data.kind);
    });
    port1.start();
    hub.attach(port2);
    const send = (message: TabMessage): void => port1.postMessage(message);
    const setVisible = (isVisible: boolean): void => send({ kind: 'here', sources: [{ url: server.url }], isVisible });
    setVisible(true);
    return { received, send, setVisible };
  }

  const receives = (tab: { received: string[] }, ...expected: string[]): Promise<unknown> =>
    waitFor(`a tab receives ${expected.join(', ')}; it has received ${tab.received.join(', ')}`, () =>
      expected.every((word, i) => tab.received[i] === word),
    );

  it('opens one stream per node, regardless of the number of tabs', async () => {
    const tabs = Array.from({ length: 20 }, openTab);
    for (const tab of tabs) await receives(tab, 'joined');
    server.send(sync(1));
    for (const tab of tabs) await receives(tab, 'joined', 'event 1');
    expect(server.resumedFrom).toEqual([undefined]);
    expect(server.streams).toBe(1);
  });

  it('resumes a broken stream and notifies every tab', async () => {
    const [one, other] = [openTab(), openTab()];
    await receives(one, 'joined');
    await receives(other, 'joined');
    server.send(sync(1));
    await receives(one, 'joined', 'event 1');
    server.endStreams();
    await receives(one, 'joined', 'event 1', 'lost', 'resumed');
    await receives(other, 'joined', 'event 1', 'lost', 'resumed');
    expect(server.resumedFrom).toEqual([undefined, 'boot-1']);
  });

  it('reopens a stream that is connected but silent', async () => {
    silenceMs = 200;
    const tab = openTab();
    await receives(tab, 'joined', 'lost', 'resumed');
  });

  it('closes the stream while no tab is visible, and resumes it when a tab becomes visible', async () => {
    const tab = openTab();
    await receives(tab, 'joined');
    server.send(sync(1));
    await receives(tab, 'joined', 'event 1');
    tab.setVisible(false);
    await waitFor('the stream ends', () => {
      hub.sweep(performance.now() + 100_000);
      return server.streams === 0;
    });
    tab.setVisible(true);
    await receives(tab, 'joined', 'event 1', 'resumed');
    expect(server.resumedFrom).toEqual([undefined, 'boot-1']);
  });

  it('keeps a tab that still sends messages long after it was attached', async () => {
    const tab = openTab();
    await receives(tab, 'joined');
    const laterMs = performance.now() + LATER_MS;
    const now = vi.spyOn(performance, 'now').mockReturnValue(laterMs);
    onTestFinished(() => now.mockRestore());
    tab.send({ kind: 'here', sources: [], isVisible: true });
    tab.setVisible(true);
    await receives(tab, 'joined', 'joined');
    hub.sweep(laterMs);
    server.send(sync(1));
    now.mockRestore();
    await receives(tab, 'joined', 'joined', 'event 1');
  });

  it('forgets a silent tab, and lets it join again when it wakes up', async () => {
    const tab = openTab();
    await receives(tab, 'joined');
    hub.sweep(performance.now() + LATER_MS);
    await waitFor('the stream ends', () => server.streams === 0);
    tab.setVisible(true);
    await receives(tab, 'joined', 'joined');
  });
});
