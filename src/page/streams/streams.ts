import type { FeedEvent } from '../../client/answers.js';
import { CHECK_IN_MS, type HubMessage, type TabMessage } from './messages.js';

export interface StreamListener {
  /** Called when events start to arrive. The listener must fetch a snapshot. */
  joined(): void;
  /** Called when the stream continues without having missed any events. */
  resumed(): void;
  /** Called when the body of a stream starts to arrive, even if the node has no event to report. */
  flowing(): void;
  event(event: FeedEvent, id: string): void;
  /** Called when the stream breaks or the node's keep-alives stop. The stream is reopened automatically. */
  lost(): void;
  /** Called instead of `lost` when all of the node's streams are in use. */
  full(): void;
  /** Called when the node wants another token. */
  refused(): void;
}

/** A way to get the events of one node. */
export interface NodeEvents {
  follow(token: string | undefined, listener: StreamListener): void;
  unfollow(): void;
}

type Port = Pick<Worker, 'postMessage' | 'addEventListener'>;

const followed = new Map<string, { readonly token: string | undefined; readonly listener: StreamListener }>();
let port: Promise<Port> | undefined;

/** The events at `url`. One stream serves all tabs of this browser that have the same token. */
export function streamOf(url: string): NodeEvents {
  return { follow: (token, listener) => followStream(url, token, listener), unfollow: () => unfollowStream(url) };
}

function followStream(url: string, token: string | undefined, listener: StreamListener): void {
  followed.set(url, { token, listener });
  if (port === undefined) {
    port = connect();
    document.addEventListener('visibilitychange', checkIn);
    addEventListener('pageshow', checkIn);
    addEventListener('pagehide', () => send({ kind: 'bye' }));
    keepCheckingIn();
  } else {
    checkIn();
  }
}

function unfollowStream(url: string): void {
  followed.delete(url);
  checkIn();
}

function send(message: TabMessage): void {
  void port?.then((open) => open.postMessage(message));
}

function checkIn(): void {
  const sources = [...followed].map(([url, { token }]) => ({ url, token }));
  send({ kind: 'here', sources, isVisible: !document.hidden });
}

function keepCheckingIn(): void {
  checkIn();
  setTimeout(keepCheckingIn, CHECK_IN_MS);
}

async function connect(): Promise<Port> {
  // Some mobile browsers have no shared workers. Fall back to a dedicated worker, which closes its streams while the
  // tab is hidden.
  const open = (await sharedPort()) ?? new Worker(new URL('./hub-worker.ts', import.meta.url), { type: 'module' });
  open.addEventListener('message', ({ data }: MessageEvent<HubMessage>) => {
    if (data.kind === 'ready') return;
    const listener = followed.get(data.url)?.listener;
    if (data.kind === 'event') listener?.event(data.event, data.id);
    else listener?.[data.kind]();
  });
  return open;
}

/** Returns undefined if the browser has no shared workers or does not let this one start. */
async function sharedPort(): Promise<Port | undefined> {
  if (!('SharedWorker' in globalThis)) return undefined;
  try {
    const worker = new SharedWorker(new URL('./hub-worker.ts', import.meta.url), { type: 'module' });
    return await new Promise((resolve) => {
      worker.addEventListener('error', () => resolve(undefined), { once: true });
      // The hub's first message is `ready`, so any message means that the worker has started.
      worker.port.addEventListener('message', () => resolve(worker.port), { once: true });
      worker.port.start();
    });
  } catch {
    return undefined;
  }
}
