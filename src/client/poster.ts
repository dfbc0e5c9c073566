import type { Acknowledgement, ListAcknowledgement, Status } from './answers.js';
import type { HeldRequests, WaitQuery } from './held-requests.js';
import type { RequestOptions } from './http.js';
import type { KeyWarnings } from './key-warnings.js';
import { MinichainError, noMembers } from './minichain-error.js';
import {
  prepareEntry,
  prepareList,
  prepareSigned,
  type EntryChoices,
  type PreparedEntries,
  type PreparedEntry,
} from './prepare-entry.js';
import { retry, type RetryOptions } from './retry.js';
import type { InputOf } from './routes.js';
import { SharedPosts, type SharedEntry } from './shared-posts.js';
import type { WaitOptions } from './wait-for.js';

const SUBMIT_TIMEOUT_MS = 30_000;
/** Timeout for posting the entries of several `submit` calls as one list. That request is not retried. */
const SHARED_POST_MS = 10_000;

type TimedRequest = RequestOptions & { readonly timeoutMs: number };
type PostResponse = Acknowledgement | ListAcknowledgement;
type Post = (query: WaitQuery, request: RequestOptions) => Promise<PostResponse>;

/** Options for building an entry and for retrying its submission. */
export interface SubmitOptions extends EntryChoices, Partial<RetryOptions> {
  /** An SSH signature of the text, as `ssh-keygen -Y sign` writes it. The entry then has no timestamp and no salt. */
  readonly signature?: string | undefined;
  /** Resolve only after the members have made the entry final. `timeoutMs` includes this wait. */
  readonly final?: boolean | undefined;
}

interface PosterDeps {
  readonly held: HeldRequests;
  readonly keyWarnings: KeyWarnings;
  /** Sends one POST /blocks request. */
  readonly post: (input: InputOf<'POST /blocks'>, request: RequestOptions) => Promise<PostResponse>;
  readonly status: (request: RequestOptions) => Promise<Status>;
  readonly waitFor: (id: string, options: WaitOptions) => Promise<unknown>;
}

/** Implements `submit` and `submitAll` of MinichainClient, where their behaviour is documented. */
export class Poster {
  readonly #deps: PosterDeps;
  readonly #shared = new SharedPosts((entries) => this.#postListForFinal(entries));

  constructor(deps: PosterDeps) {
    this.#deps = deps;
  }

  async submit(entry: string | Pick<PreparedEntry, 'id' | 'body'>, options: SubmitOptions): Promise<Acknowledgement> {
    const { final = false, signature, timeoutMs = SUBMIT_TIMEOUT_MS } = options;
    const endMs = performance.now() + timeoutMs;
    const text = (data: string): PreparedEntry =>
      signature === undefined ? prepareEntry(data, options) : prepareSigned(data, signature);
    const { id, body } = typeof entry === 'string' ? text(entry) : entry;
    this.#deps.keyWarnings.check(body);
    const mayShare = final && options.signal === undefined && timeoutMs >= 2 * SHARED_POST_MS;
    if (mayShare && (await this.#shared.add({ id, body }))) return { id, status: 'confirmed' };
    const post: Post = (query, request) => this.#deps.post({ query, body }, request);
    const ack = await this.#postWithRetry<Acknowledgement>(
      (request) => (final ? this.#postForFinal(post, request) : post({}, request)),
      mayShare ? { ...options, timeoutMs: endMs - performance.now() } : options,
      (created) => (created.id === id ? undefined : `the node created entry ${created.id} instead of ${id}`),
    );
    if (!final) return ack;
    if (ack.final !== true) {
      await this.#deps.waitFor(id, { final, timeoutMs: endMs - performance.now(), signal: options.signal });
    }
    return { id, status: 'confirmed' };
  }

  async submitAll(
    list: readonly (string | Pick<PreparedEntry, 'id' | 'body'>)[] | PreparedEntries,
    options: Omit<SubmitOptions, 'signature' | 'final'>,
  ): Promise<ListAcknowledgement> {
    const entries = 'ids' in list ? list : prepareList(list, options);
    this.#deps.keyWarnings.check(entries.body);
    const post = (request: RequestOptions): Promise<PostResponse> => this.#deps.post({ body: entries.body }, request);
    return this.#postWithRetry<ListAcknowledgement>(post, options, ({ ids }) => {
      const at = entries.ids.findIndex((id, index) => ids[index] !== id);
      return at < 0 ? undefined : `the node created entry ${ids[at]} for item ${at} instead of ${entries.ids[at]}`;
    });
  }

  /**
   * Posts an entry that must become final. If the node can hold the request open until then, one request is enough. If
   * the network has no members, throws without adding the entry.
   */
  async #postForFinal(post: Post, request: TimedRequest): Promise<PostResponse> {
    try {
      const hold = (timeoutMs: number): Promise<PostResponse> => post({ wait: 'final', timeoutMs }, request);
      const ack = await this.#deps.held.attempt(request.timeoutMs, hold);
      if (ack !== undefined) return ack;
    } catch (error) {
      throw error instanceof MinichainError && error.code === 'no-members' ? noMembers() : error;
    }
    if (!(await this.#deps.status(request)).final) throw noMembers();
    return post({}, request);
  }

  /** Posts the entries as one list, and reports whether all of them became final. */
  async #postListForFinal(entries: readonly SharedEntry[]): Promise<boolean> {
    const body = { data: entries.map((entry) => entry.body) };
    const hold = (timeoutMs: number): Promise<PostResponse> =>
      this.#deps.post({ query: { wait: 'final', timeoutMs }, body }, { timeoutMs: SHARED_POST_MS });
    const ack = await this.#deps.held.attempt(SHARED_POST_MS, hold);
    return ack?.final === true && 'ids' in ack && entries.every(({ id }, at) => ack.ids[at] === id);
  }

  /** @param differenceOf describes how the acknowledged ids differ from the expected ones, if they do. */
  async #postWithRetry<T extends PostResponse>(
    send: (request: TimedRequest) => Promise<PostResponse>,
    { timeoutMs = SUBMIT_TIMEOUT_MS, signal, onRetry }: Partial<RetryOptions>,
    differenceOf: (ack: T) => string | undefined,
  ): Promise<T> {
    const attempt = (attemptMs: number): Promise<PostResponse> => send({ signal, timeoutMs: attemptMs });
    const ack = (await retry(attempt, { timeoutMs, signal, onRetry })) as T;
    const detail = differenceOf(ack);
    if (detail !== undefined) throw new MinichainError({ code: 'other-id', detail });
    return ack;
  }
}
