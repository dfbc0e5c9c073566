// @build tab
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { GlobalWindow, type Document } from 'happy-dom';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { chooseSeed } from '../support/seed.js';
import { VirtualClock } from '../../src/playground/simulation/virtual-clock.js';
import { EndOfTask, Port, VirtualThread, type Machine } from './virtual-thread.js';

const ADDRESS = 'http://school.example/minichain.html';
const POLL_MS = 100;
const LIMIT_MS = 600_000;
const REPORT_MS = 100;
/** Twelve times what a block of the lessons needs on average. */
const MAX_REPORTS = 40;

/**
 * minichain.html without a browser. The built file's page and its real nodes run in this process, on one virtual clock
 * and from one seed. The page has a document, but no styles and no layout.
 */
export class VirtualTab {
  readonly #machine: Machine = { clock: new VirtualClock(), random: new SeededRandom(chooseSeed()), faults: [] };
  readonly #page = new VirtualThread(this.#machine);
  readonly #window = new GlobalWindow({ url: ADDRESS, settings: { device: { prefersReducedMotion: 'reduce' } } });

  /** Resolves when the nodes are up, and the page shows them. */
  static async open(query: string): Promise<VirtualTab> {
    const tab = new VirtualTab();
    tab.#load(query);
    await tab.until('the page has started', () => tab.document.querySelector('.top-bar') !== null);
    return tab;
  }

  get document(): Document {
    return this.#window.document;
  }

  get nowMs(): number {
    return Math.floor(this.#machine.clock.nowMs());
  }

  /**
   * Lets `handle` decide what becomes of each request of the page.
   * @returns a function that undoes this.
   */
  intercept(handle: (method: string, url: URL, send: () => Promise<Response>) => Promise<Response>): () => void {
    const { scope } = this.#page;
    const original = scope['fetch'] as typeof fetch;
    scope['fetch'] = (url: string, init?: RequestInit) =>
      handle(init?.method ?? 'GET', new URL(url), () => original(url, init));
    return () => void (scope['fetch'] = original);
  }

  /** Lets virtual time pass. @throws Error if the page or a node has logged an error. */
  async pass(ms: number): Promise<void> {
    const { clock, faults } = this.#machine;
    await clock.advance(ms);
    if (faults.length > 0) throw new Error(`the tab has logged errors:\n${faults.splice(0).join('\n')}`);
  }

  /** Lets virtual time pass until `isDone` holds. @throws Error with the lesson's text if that takes too long. */
  async until(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    for (let waitedMs = 0; !(await isDone()); waitedMs += POLL_MS) {
      if (waitedMs > LIMIT_MS) {
        const shown = (this.document.querySelector('.learn') ?? this.document.querySelector('#page'))?.textContent;
        throw new Error(`not within ${LIMIT_MS} ms of virtual time: ${what}. The page says:\n${shown}`);
      }
      await this.pass(POLL_MS);
    }
  }

  /** Sends a request to node `n` with the page's `fetch`, and returns the body of a successful response. */
  async request(n: number, path: string, init?: RequestInit): Promise<Buffer> {
    const exchange = async (): Promise<Buffer> => {
      const response = await (this.#page.scope['fetch'] as typeof fetch)(`http://127.0.0.1:${8090 + n}${path}`, init);
      const body = Buffer.from(await response.arrayBuffer());
      if (!response.ok) throw new Error(`${path} of node-${n}: ${response.status} ${String(body)}`);
      return body;
    };
    return this.#machine.clock.during(`node-${n} responds to ${path}`, exchange());
  }

  async get<T>(n: number, path: string): Promise<T> {
    return JSON.parse(String(await this.request(n, path))) as T;
  }

  async post(n: number, path: string, body: object = {}): Promise<void> {
    await this.request(n, path, { method: 'POST', body: JSON.stringify(body) });
  }

  close(): Promise<void> {
    return this.#window.happyDOM.close();
  }

  #load(query: string): void {
    const html = readFileSync('dist/tab/minichain.html', 'utf8');
    const scripts = /<script>(.*?)<\/script>/gs;
    // The page refuses to start without any style sheet.
    this.document.write(html.replaceAll(scripts, '').replace(/<style>.*?<\/style>/s, '<style>p {}</style>'));
    const { navigator, localStorage, sessionStorage } = this.#window;
    const windowOnly = Object.getOwnPropertyNames(this.#window).filter((name) => !(name in globalThis));
    // The script before this one only checks the browser's age.
    this.#page.run([...html.matchAll(scripts)].at(-1)![1]!, 'minichain.html', {
      ...Object.fromEntries(windowOnly.map((name) => [name, Reflect.get(this.#window, name)])),
      navigator,
      localStorage,
      sessionStorage,
      window: this.#page.scope,
      DecompressionStream: Gunzip,
      ...this.#navigation(query),
      ...this.#workers(),
    });
  }

  /** happy-dom's own `location` reports a change on the real clock. */
  #navigation(query: string): object {
    const report = (): unknown =>
      this.#page.post(() => this.#window.dispatchEvent(new this.#window.Event('hashchange')));
    const location = new (class extends URL {
      override get hash(): string {
        return super.hash;
      }
      override set hash(to: string) {
        if (to !== super.hash) report();
        super.hash = to;
      }
    })(query, ADDRESS);
    const go = (_state: unknown, _title: string, to: string): void => void (location.href = new URL(to, location).href);
    return { location, history: { pushState: go, replaceState: go } };
  }

  /** Each worker of minichain.html starts from the address of a Blob. Here, that address is the script itself. */
  #workers(): object {
    const machine = this.#machine;
    const page = this.#page;
    const statics = { createObjectURL: ({ source }: TextBlob) => source, revokeObjectURL: () => undefined };
    return {
      Blob: TextBlob,
      URL: new Proxy(URL, { get: (target, name) => Reflect.get(statics, name) ?? Reflect.get(target, name) }),
      Worker: function Worker(script: string, { name }: { name?: string } = {}) {
        const thread = new VirtualThread(machine);
        const { port1: outside, port2: inside } = Port.pair(page, thread);
        const { addEventListener } = inside;
        const postMessage = name === 'cluster' ? inside.postMessage : paced(thread, inside);
        const location = new URL(ADDRESS);
        thread.post(() => thread.run(script, 'worker.js', { addEventListener, postMessage, location }));
        return Object.assign(outside, { terminate: () => thread.end() });
      },
    };
  }
}

/**
 * The page's miner reports from a loop that only the page ends, and the page cannot run meanwhile. So its reports
 * arrive at intervals, and a loop that has found nothing after MAX_REPORTS is ended.
 */
function paced(thread: VirtualThread, port: Port): (message: unknown) => void {
  let waiting = 0;
  return (message) => {
    if (++waiting > MAX_REPORTS) throw new EndOfTask();
    thread.post(() => {
      waiting -= 1;
      port.postMessage(message);
    }, waiting * REPORT_MS);
  };
}

class TextBlob extends Blob {
  readonly source: string;

  constructor(parts: string[]) {
    super(parts);
    this.source = parts.join('');
  }
}

/** A DecompressionStream that needs no other thread, during whose work virtual time would run ahead. */
class Gunzip extends TransformStream<Uint8Array, Uint8Array> {
  constructor() {
    const chunks: Uint8Array[] = [];
    super({
      transform: (chunk) => void chunks.push(chunk),
      flush: (controller) => controller.enqueue(gunzipSync(Buffer.concat(chunks))),
    });
  }
}
