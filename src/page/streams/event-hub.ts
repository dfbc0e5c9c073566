import type { ReadOptions, ReceivedEvent } from '../../client/follow/events.js';
import type { HubMessage, Source, TabMessage } from './messages.js';

/** The end of a MessageChannel that leads to a tab. */
interface TabPort {
  postMessage(message: HubMessage): void;
  addEventListener(type: 'message', listener: (message: { readonly data: TabMessage }) => void): void;
  /** Exists on a MessagePort, but not on a worker's global scope. */
  start?(): void;
}

type OpenStream = (source: Source, options: ReadOptions) => AsyncIterable<ReceivedEvent>;

/**
 * A tab that sends no message for this long is assumed to be closed or suspended. The hub resumes sending it events
 * after its next message.
 */
const GONE_MS = 150_000;
/** How long a stream stays open while no tab is visible, so that briefly switching tabs does not interrupt it. */
const HIDDEN_GRACE_MS = 30_000;

interface Tab {
  readonly port: TabPort;
  streamKeys: ReadonlySet<string>;
  isVisible: boolean;
  lastMessageMs: number;
}

/** The key includes the token, so that a tab never receives events through another tab's token. */
function keyOf({ url, token }: Source): string {
  return JSON.stringify([url, token]);
}

class NodeStream {
  /** Tabs that have been told to fetch a snapshot and have received every event since. */
  readonly joined = new Set<Tab>();
  isOpen = false;
  #lastId: string | undefined;
  #stop: AbortController | undefined;
  #hiddenSinceMs: number | undefined;

  constructor(
    private readonly source: Source,
    private readonly open: OpenStream,
    private readonly tabs: () => Tab[],
  ) {}

  /**
   * Keeps the stream open only while a tab is visible, plus a grace period, because browsers allow only six connections
   * per host across all tabs.
   */
  update(nowMs: number): void {
    if (this.tabs().some(({ isVisible }) => isVisible)) {
      this.#hiddenSinceMs = undefined;
      if (this.#stop === undefined) void this.#run();
      return;
    }
    this.#hiddenSinceMs ??= nowMs;
    if (nowMs - this.#hiddenSinceMs >= HIDDEN_GRACE_MS) this.close();
  }

  close(): void {
    this.#stop?.abort();
    this.#stop = undefined;
    this.isOpen = false;
    // Without an event id the stream cannot be resumed, so every tab must fetch a new snapshot.
    if (this.#lastId === undefined) this.joined.clear();
  }

  async #run(): Promise<void> {
    const stop = new AbortController();
    this.#stop = stop;
    const events = this.open(this.source, {
      lastEventId: this.#lastId,
      signal: stop.signal,
      isPatient: true,
      onOpen: () => {
        this.isOpen = true;
        for (const tab of this.tabs()) this.greet(tab);
      },
      onFlow: () => this.#tell('flowing'),
      onBreak: ({ code }) => {
        this.isOpen = false;
        if (code === 'unauthorized') this.#tell('refused');
        else this.#tell(code === 'too-many-streams' ? 'full' : 'lost');
      },
    });
    for await (const { id, event } of events) {
      if (this.#stop !== stop) return;
      this.#lastId = id || undefined;
      for (const { port } of this.joined) port.postMessage({ url: this.source.url, kind: 'event', id, event });
    }
  }

  #tell(kind: 'flowing' | 'lost' | 'full' | 'refused'): void {
    for (const { port } of this.tabs()) port.postMessage({ url: this.source.url, kind });
  }

  greet(tab: Tab): void {
    tab.port.postMessage({ url: this.source.url, kind: this.joined.has(tab) ? 'resumed' : 'joined' });
    this.joined.add(tab);
  }
}

/**
 * Shares one event stream per node among all tabs of a browser. Browsers allow only six connections per host, so with
 * one stream per tab a seventh tab would never load and no tab could post.
 */
export class EventHub {
  readonly #tabs = new Set<Tab>();
  readonly #streams = new Map<string, NodeStream>();

  constructor(private readonly open: OpenStream) {}

  attach(port: TabPort): void {
    const tab: Tab = { port, streamKeys: new Set(), isVisible: false, lastMessageMs: performance.now() };
    port.addEventListener('message', ({ data }) => this.#onMessage(tab, data));
    port.start?.();
    port.postMessage({ kind: 'ready' });
  }

  /** Forgets tabs that are gone and closes streams that no visible tab uses. Must be called every few seconds. */
  sweep(nowMs = performance.now()): void {
    for (const tab of this.#tabs) if (nowMs - tab.lastMessageMs >= GONE_MS) this.#forget(tab);
    this.#update(nowMs);
  }

  #onMessage(tab: Tab, message: TabMessage): void {
    const nowMs = performance.now();
    if (message.kind === 'bye') {
      this.#forget(tab);
    } else {
      const before = this.#tabs.has(tab) ? tab.streamKeys : new Set<string>();
      tab.streamKeys = new Set(message.sources.map(keyOf));
      tab.isVisible = message.isVisible;
      tab.lastMessageMs = nowMs;
      this.#tabs.add(tab);
      for (const key of before) if (!tab.streamKeys.has(key)) this.#streams.get(key)?.joined.delete(tab);
      for (const source of message.sources) if (!before.has(keyOf(source))) this.#join(tab, source);
    }
    this.#update(nowMs);
  }

  #join(tab: Tab, source: Source): void {
    const key = keyOf(source);
    let stream = this.#streams.get(key);
    if (stream === undefined) {
      stream = new NodeStream(source, this.open, () => [...this.#tabs].filter(({ streamKeys }) => streamKeys.has(key)));
      this.#streams.set(key, stream);
    }
    if (stream.isOpen) stream.greet(tab);
  }

  #forget(tab: Tab): void {
    this.#tabs.delete(tab);
    for (const { joined } of this.#streams.values()) joined.delete(tab);
  }

  #update(nowMs: number): void {
    const followed = new Set([...this.#tabs].flatMap(({ streamKeys }) => [...streamKeys]));
    for (const [key, stream] of this.#streams) {
      if (followed.has(key)) {
        stream.update(nowMs);
      } else {
        stream.close();
        this.#streams.delete(key);
      }
    }
  }
}
