import type { FeedEvent } from '../../client/answers.js';
import { catchUp, inBatch, runBatch } from './batches.js';
import { CHECK_IN_MS, type HubMessage, type TabMessage } from './messages.js';
import { openHub, type Port } from './open-hub.js';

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

/**
 * A hidden tab keeps this many of the hub's messages, so that it can show a reorganisation that happened meanwhile. It
 * then leaves its streams, and fetches snapshots when it is shown again.
 */
const MAX_UNSEEN = 1_000;

const followed = new Map<string, { readonly token: string | undefined; readonly listener: StreamListener }>();
let port: Promise<Port> | undefined;
let unseen = 0;

/** The events at `url`. One stream serves all tabs of this browser that have the same token. */
export function streamOf(url: string): NodeEvents {
  return { follow: (token, listener) => followStream(url, token, listener), unfollow: () => unfollowStream(url) };
}

function followStream(url: string, token: string | undefined, listener: StreamListener): void {
  followed.set(url, { token, listener });
  if (port === undefined) {
    port = connect();
    document.addEventListener('visibilitychange', onVisibilityChange);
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

function onVisibilityChange(): void {
  if (!document.hidden) {
    unseen = 0;
    catchUp();
  }
  checkIn();
}

function checkIn(): void {
  const sources = unseen >= MAX_UNSEEN ? [] : [...followed].map(([url, { token }]) => ({ url, token }));
  send({ kind: 'here', sources, isVisible: !document.hidden });
}

function keepCheckingIn(): void {
  checkIn();
  setTimeout(keepCheckingIn, CHECK_IN_MS);
}

async function connect(): Promise<Port> {
  const open = await openHub();
  open.addEventListener('message', ({ data }: MessageEvent<HubMessage>) => receive(data));
  return open;
}

function receive(message: HubMessage): void {
  if (message.kind === 'ready') return;
  inBatch(() => {
    const listener = followed.get(message.url)?.listener;
    if (message.kind === 'event') listener?.event(message.event, message.id);
    else listener?.[message.kind]();
  });
  // The other messages are rare, and the first view waits for one of them.
  if (message.kind !== 'event') runBatch();
  if (document.hidden && ++unseen === MAX_UNSEEN) checkIn();
}
