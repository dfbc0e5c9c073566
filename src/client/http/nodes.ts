import type { NetworkView } from '../answers.js';
import { Http, type Answer, type HttpOptions, type KeyOption, type RequestOptions } from './http.js';
import { MinichainError, type ErrorFacts } from '../minichain-error.js';
import { pause, sharedLimit, timeLeft } from './retry.js';
import type { PostedEntry, PostedList } from '../routes.js';
import { unlessAborted } from './unless-aborted.js';

/** How long to wait for each node when asking all nodes which network they serve. */
const DISCOVERY_TIMEOUT_MS = 2_000;
/** Far more than a node's response to GET /network. */
const MAX_NETWORK_BYTES = 1_048_576;
/** Interval at which the nodes are asked for their network again, until more than half of them agree. */
const DISCOVERY_INTERVAL_MS = 10_000;
/** HTTP statuses that mean that the request itself is at fault. Every node would refuse it, so there is no failover. */
const REFUSALS: ReadonlySet<number | undefined> = new Set([400, 409, 413, 422]);
/** After these refusals, a node may still serve a request without `wait`, or a smaller one. */
const PARTLY_BUSY: ReadonlySet<string> = new Set(['too-many-waiting', 'quota-exceeded']);

export interface ClientOptions extends HttpOptions {
  /**
   * The certificates (PEM) of the authorities to trust for HTTPS, instead of the public ones. It needs Node.js, and
   * cannot be combined with `fetch`.
   */
  readonly ca?: string | Uint8Array | undefined;
  /**
   * The hash of the network's block 0. Nodes of any other network are not used. The default is the network that most
   * nodes serve.
   */
  readonly genesis?: string | undefined;
  /** Receives each kind of warning once, such as that an entry's `key` is ignored. By default `console.warn`. */
  readonly onWarning?: ((warning: string) => void) | undefined;
}

export interface FailoverOptions extends RequestOptions, KeyOption {
  /** Receives each node's failure, which failover may hide. `isSent` is false if it preceded the request itself. */
  readonly onFailure?: ((error: MinichainError, isSent: boolean) => void) | undefined;
}

interface Endpoint {
  readonly http: Http;
  /** Whether the node has confirmed that it serves the right network, and has not failed since. */
  isChecked: boolean;
  /** The node's last refusal with Retry-After, for each kind of request. */
  readonly busy: Map<string, { readonly error: MinichainError; readonly untilMs: number }>;
}

type Network = Pick<NetworkView, 'genesis' | 'network'>;
type NodeNetwork = Network & { readonly url: string };

/**
 * Presents several nodes of one network as a single node. One node is in use. When it fails, the next node is tried and
 * then stays in use. A request that is not idempotent, such as mining, is sent to one node only.
 */
export class Nodes {
  readonly #endpoints: readonly Endpoint[];
  #inUse = 0;
  #genesis: string | undefined;
  #discovery: { readonly done: Promise<void>; readonly answers: readonly NodeNetwork[] } | undefined;
  #discoverAtMs: number;

  /** @throws MinichainError `bad-url`, `bad-token` */
  constructor(urls: readonly string[], { genesis, ...options }: ClientOptions) {
    if (urls.length === 0) throw new MinichainError({ code: 'bad-url', detail: 'the list of nodes is empty' });
    this.#endpoints = urls.map((url) => ({ http: new Http(url, options), isChecked: false, busy: new Map() }));
    this.#genesis = genesis?.trim().toLowerCase();
    this.#discoverAtMs = genesis === undefined ? 0 : Infinity;
  }

  get url(): string {
    return this.#endpoints[this.#inUse]!.http.url;
  }

  json<T>(method: string, path: string, body?: unknown, options?: FailoverOptions): Promise<Answer<T>> {
    const { idempotencyKey, maxBytes } = options ?? {};
    const isRepeatable =
      method === 'GET' ||
      /^\/payments(\?|$)/.test(path) ||
      (/^\/blocks(\?|$)/.test(path) && hasFixedId(body as PostedEntry | PostedList));
    return this.#send(
      kindOf(path, method),
      (http, request) => http.json(method, path, body, { ...request, idempotencyKey, maxBytes }),
      options,
      isRepeatable,
    );
  }

  bytes(path: string, options?: RequestOptions): Promise<Uint8Array> {
    return this.#send(kindOf(path), (http, request) => http.bytes(path, request), options);
  }

  text(path: string, options?: RequestOptions): Promise<string> {
    return this.#send(kindOf(path), (http, request) => http.text(path, request), options);
  }

  stream(path: string, signal: AbortSignal): Promise<ReadableStream<Uint8Array>> {
    return this.#send(kindOf(path), (http) => http.stream(path, signal), { signal });
  }

  /** Another node is tried only until the first part has arrived. */
  async *jsonParts(path: string, options?: RequestOptions): AsyncGenerator<Uint8Array, void, void> {
    const { parts, first } = await this.#send(
      kindOf(path),
      async (http, request) => {
        const opened = http.jsonParts(path, request);
        return { parts: opened, first: await opened.next() };
      },
      options,
    );
    try {
      if (first.done !== true) yield first.value;
      yield* parts;
    } finally {
      await parts.return();
    }
  }

  async #send<T>(
    kind: string,
    request: (http: Http, options: RequestOptions) => Promise<T>,
    { signal, timeoutMs, onFailure }: FailoverOptions = {},
    isRepeatable = true,
  ): Promise<T> {
    const leftMs = timeLeft(timeoutMs ?? Infinity);
    try {
      if (performance.now() >= this.#discoverAtMs) await this.#discover(leftMs, signal);
    } catch (error) {
      if (error instanceof MinichainError) onFailure?.(error, false);
      throw error;
    }
    const order = [...this.#endpoints.slice(this.#inUse), ...this.#endpoints.slice(0, this.#inUse)];
    const nowMs = performance.now();
    const busyMs = ({ busy }: Endpoint): number => Math.max(0, (busy.get(kind)?.untilMs ?? 0) - nowMs);
    // A busy node is skipped until its Retry-After is over. If all are busy, ask the one that is free first.
    const leastBusyMs = Math.min(...order.map(busyMs));
    const skipped = new Set(order.filter((endpoint) => busyMs(endpoint) > leastBusyMs));
    const failures: MinichainError[] = [];
    for (const [tried, endpoint] of order.entries()) {
      signal?.throwIfAborted();
      if (skipped.has(endpoint)) {
        failures.push(changed(endpoint.busy.get(kind)!.error, { retryAfterMs: busyMs(endpoint) }));
        continue;
      }
      const share = sharedLimit({ signal, timeoutMs: timeoutMs && Math.max(1, leftMs() / (order.length - tried)) });
      let isSent = false;
      try {
        if (!endpoint.isChecked || !isRepeatable) await this.#check(endpoint, share());
        isSent = true;
        const answer = await request(
          endpoint.http,
          isRepeatable ? share() : { signal, timeoutMs: timeoutMs && leftMs() },
        );
        if (failures.some(({ status }) => status !== 404)) this.#inUse = this.#endpoints.indexOf(endpoint);
        return answer;
      } catch (error) {
        if (!(error instanceof MinichainError)) throw error;
        onFailure?.(error, isSent);
        if (REFUSALS.has(error.status)) throw error;
        if (error.status === undefined) endpoint.isChecked = false;
        if (isSent && !isRepeatable) throw error;
        if (error.isTransient && error.retryAfterMs !== undefined && !PARTLY_BUSY.has(error.code)) {
          endpoint.busy.set(kind, { error, untilMs: performance.now() + error.retryAfterMs });
        }
        failures.push(error);
      }
    }
    throw combineFailures(failures);
  }

  /**
   * Starts or joins a discovery. A caller with little time goes on after half of it, unless the nodes that have not yet
   * responded could outvote the others.
   */
  async #discover(leftMs: () => number, signal: AbortSignal | undefined): Promise<void> {
    if (this.#discovery === undefined) {
      const answers: NodeNetwork[] = [];
      this.#discovery = { answers, done: this.#discoverNetwork(answers).finally(() => (this.#discovery = undefined)) };
    }
    const { answers, done } = this.#discovery;
    if ((await endsWithin(done, leftMs() / 2, signal)) || this.#genesis !== undefined) return;
    const [largest = []] = this.#byNetwork(answers);
    if (largest.length * 2 >= this.#endpoints.length) return this.#adopt(largest[0]!.genesis, answers);
    if (await endsWithin(done, leftMs(), signal)) return;
    const detail = `only ${answers.length} of ${this.#endpoints.length} nodes said in time which network they serve`;
    throw new MinichainError({ code: 'timeout', detail, advice: 'raise `timeoutMs`, or pass the option `genesis`' });
  }

  /**
   * Asks all nodes concurrently which network they serve, and adopts the most common answer. Adopting the first answer
   * would be unsafe, because that node may be the only one from another network.
   * @param answers is filled as they arrive.
   * @throws MinichainError `other-network` if there is a tie, or the refusal if all nodes are busy.
   */
  async #discoverNetwork(answers: NodeNetwork[]): Promise<void> {
    const known = this.#genesis;
    const refusals: MinichainError[] = [];
    await Promise.all(
      this.#endpoints.map(async ({ http }) => {
        try {
          const body = await networkAt(http, { timeoutMs: DISCOVERY_TIMEOUT_MS });
          answers.push({ url: http.url, ...body });
        } catch (error) {
          if (error instanceof MinichainError && error.retryAfterMs !== undefined) refusals.push(error);
        }
      }),
    );
    if (refusals.length === this.#endpoints.length) throw combineFailures(refusals);
    const [largest, next] = this.#byNetwork(answers);
    if (largest === undefined) return;
    const genesis = next?.length === largest.length ? known : largest[0]!.genesis;
    this.#adopt(genesis, answers);
    if (genesis === undefined) throw otherNetwork(next![0]!, largest[0]!.genesis, ` as ${largest[0]!.url} does`);
    this.#discoverAtMs =
      largest.length * 2 > this.#endpoints.length ? Infinity : performance.now() + DISCOVERY_INTERVAL_MS;
  }

  /** Returns the largest group first, and equal groups in the order of the nodes. */
  #byNetwork(answers: readonly NodeNetwork[]): NodeNetwork[][] {
    const ordered = this.#endpoints.flatMap(({ http }) => answers.find(({ url }) => url === http.url) ?? []);
    return [...Map.groupBy(ordered, ({ genesis }) => genesis).values()].sort((one, other) => other.length - one.length);
  }

  #adopt(genesis: string | undefined, answers: readonly NodeNetwork[]): void {
    this.#genesis = genesis;
    const right = answers.filter((answer) => answer.genesis === genesis);
    for (const endpoint of this.#endpoints) endpoint.isChecked = right.some(({ url }) => url === endpoint.http.url);
    // Switch to a node that responded, to avoid waiting for a silent node again.
    const able = this.#endpoints.findIndex(({ isChecked }) => isChecked);
    if (able >= 0 && !this.#endpoints[this.#inUse]!.isChecked) this.#inUse = able;
  }

  /** @throws MinichainError `other-network`, or the failure of the request. */
  async #check(endpoint: Endpoint, options: RequestOptions): Promise<void> {
    const body = await networkAt(endpoint.http, options);
    this.#genesis ??= body.genesis;
    if (body.genesis !== this.#genesis) throw otherNetwork({ url: endpoint.http.url, ...body }, this.#genesis);
    endpoint.isChecked = true;
  }
}

async function networkAt(http: Http, options: RequestOptions): Promise<Network> {
  return (await http.json<Network>('GET', '/network', undefined, { ...options, maxBytes: MAX_NETWORK_BYTES })).body;
}

async function endsWithin(work: Promise<void>, ms: number, signal: AbortSignal | undefined): Promise<boolean> {
  const timer = new AbortController();
  const race = Promise.race([work.then(() => true), pause(ms, timer.signal).then(() => false)]);
  return unlessAborted(race, signal).finally(() => timer.abort());
}

function otherNetwork({ url, network, genesis }: NodeNetwork, wanted: string, who = ''): MinichainError {
  const found = `${url} serves another network, ${JSON.stringify(network)} with the genesis ${genesis}`;
  return new MinichainError({ code: 'other-network', detail: `${found}, and not the one with ${wanted}${who}` });
}

/** Groups requests by method and first path segment, because a node that refuses posts may still serve reads. */
function kindOf(path: string, method = 'GET'): string {
  return `${method} ${path.split(/[/?]/, 2)[1]}`;
}

/** Reports whether the post determines the id of every entry, so that repeating it cannot create a second entry. */
function hasFixedId(post: PostedEntry | PostedList): boolean {
  const isFixed = ({ signature, salt = post.salt, timestamp = post.timestamp }: Omit<PostedEntry, 'data'>): boolean =>
    signature !== undefined || (salt !== undefined && timestamp !== undefined);
  if (!Array.isArray(post.data)) return isFixed(post);
  return post.data.every((item: string | PostedEntry) => isFixed(typeof item === 'string' ? {} : item));
}

/**
 * Combines the failures of all nodes into one error. The failure that allows the earliest retry takes precedence.
 */
function combineFailures(failures: readonly MinichainError[]): MinichainError {
  const transient = failures.filter(({ isTransient }) => isTransient);
  const [main = failures[0]!] = transient.sort((one, other) => (one.retryAfterMs ?? 0) - (other.retryAfterMs ?? 0));
  const isSame = failures.every(({ code }) => code === main.code) && main.status !== undefined;
  if (isSame || failures.length === 1) return main;
  return changed(main, { detail: `no node can be used: ${failures.map((failure) => failure.detail).join('; ')}` });
}

function changed(cause: MinichainError, changes: Partial<ErrorFacts>): MinichainError {
  const { code, detail, advice, status, retryAfterMs, problem } = cause;
  return new MinichainError({ code, detail, advice, status, retryAfterMs, problem, cause, ...changes });
}
