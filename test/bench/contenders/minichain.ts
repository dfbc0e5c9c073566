import { Agent, get, type IncomingMessage } from 'node:http';
import type { FeedEvent } from '../../../src/node/api/events/event-schemas.js';
import { ClusterProcess } from '../../support/cluster-process.js';
import { postRate } from '../post-rate.js';
import type { Contender, Delivery } from './contender.js';
import { postJson, type JsonPost } from './post-json.js';

const SETTINGS = '[mempool]\nmax_transactions = 1000000';

/** Three nodes started by the built `minichain cluster` command. */
export class Minichain implements Contender {
  readonly name = 'minichain';
  readonly #agent = new Agent({ keepAlive: true });
  readonly #arrivals = new Arrivals();
  #launch: Promise<ClusterProcess> | undefined;
  #cluster: ClusterProcess | undefined;
  #events: IncomingMessage | undefined;
  #posted = 0;

  constructor(private readonly directory: string) {}

  async launch(): Promise<void> {
    this.#launch = ClusterProcess.start(this.directory, { settings: SETTINGS, miners: [] });
    this.#cluster = await this.#launch;
  }

  async residentMiB(): Promise<number> {
    const metrics = await (await fetch(`${this.#url(1)}/metrics`)).text();
    return Number(/^process_resident_memory_bytes\S* (\S+)/m.exec(metrics)![1]) / 2 ** 20;
  }

  async prepare(): Promise<void> {
    this.#events = await new Promise<IncomingMessage>((resolve, reject) => {
      get(`${this.#url(2)}/events`, { agent: false }, resolve).once('error', reject);
    });
    this.#events.setEncoding('utf8').on('data', (text: string) => this.#arrivals.read(text));
    this.#events.on('error', () => {});
  }

  mineOne(): Promise<Delivery> {
    return this.#deliver(async () => {
      const { blocks } = await postJson<{ blocks: [{ hash: string }] }>(this.#request('/mine', {}));
      return blocks[0].hash;
    });
  }

  postOne(): Promise<Delivery> {
    const body = { data: this.#text() };
    return this.#deliver(async () => (await postJson<{ id: string }>(this.#request('/blocks', body))).id);
  }

  postMany(count: number, connections: number): Promise<number> {
    // Close the event stream for fairness: litecoind sends no events during this measurement either.
    this.#events?.destroy();
    const bodies = Array.from({ length: count }, () => JSON.stringify({ data: this.#text() }));
    return postRate({ port: this.#port, path: '/blocks', status: 202 }, bodies, connections);
  }

  async stop(): Promise<void> {
    this.#events?.destroy();
    this.#agent.destroy();
    // A cluster that failed to start has already exited.
    const cluster = await this.#launch?.catch(() => undefined);
    await cluster?.stop();
  }

  #url(n: number): string {
    return this.#cluster!.url(n);
  }

  get #port(): number {
    return Number(new URL(this.#url(1)).port);
  }

  #text(): string {
    return `entry ${this.#posted++}: ${'x'.repeat(150)}`;
  }

  #request(path: string, body: object): JsonPost {
    return { agent: this.#agent, port: this.#port, path, body };
  }

  /**
   * @param send sends the request to node 1, and resolves with the id of the block or entry that node 2 should receive.
   */
  async #deliver(send: () => Promise<string>): Promise<Delivery> {
    const requestedMs = performance.now();
    const id = await send();
    const respondedMs = performance.now();
    return { requestedMs, respondedMs, arrivedMs: await this.#arrivals.of(id) };
  }
}

/** Records when each block or entry appears in a node's event stream. */
class Arrivals {
  readonly #times = new Map<string, number>();
  readonly #waiting = new Map<string, (atMs: number) => void>();
  #rest = '';

  read(text: string): void {
    const atMs = performance.now();
    const lines = (this.#rest + text).split('\n');
    this.#rest = lines.pop()!;
    for (const line of lines) {
      if (line.startsWith('data: '))
        for (const id of idsOf(JSON.parse(line.slice(6)) as FeedEvent)) this.#note(id, atMs);
    }
  }

  of(id: string): Promise<number> {
    const atMs = this.#times.get(id);
    return atMs === undefined ? new Promise((resolve) => this.#waiting.set(id, resolve)) : Promise.resolve(atMs);
  }

  #note(id: string, atMs: number): void {
    this.#times.set(id, atMs);
    this.#waiting.get(id)?.(atMs);
    this.#waiting.delete(id);
  }
}

function idsOf(event: FeedEvent): readonly string[] {
  if (event.type === 'block') return [event.block.hash];
  return event.type === 'entry' && event.state === 'pending' ? event.ids : [];
}
