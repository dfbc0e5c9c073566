import type { Acknowledgement, ListAcknowledgement, Status } from '../answers.js';
import { checkArgument, checkOptions } from '../arguments.js';
import type { HeldRequests, WaitQuery } from '../http/held-requests.js';
import type { KeyOption, RequestOptions } from '../http/http.js';
import type { KeyWarnings } from './key-warnings.js';
import { MinichainError, noMembers } from '../minichain-error.js';
import {
  prepareEntry,
  prepareList,
  prepareSigned,
  type EntryChoices,
  type PreparedEntries,
  type PreparedEntry,
} from './prepare-entry.js';
import { retry, sharedLimit, timeLeft, type RetryOptions } from '../http/retry.js';
import type { InputOf } from '../routes.js';
import { SharedPosts, type SharedEntry } from './shared-posts.js';
import type { Confirmed, WaitOptions } from './wait-for.js';

const SUBMIT_TIMEOUT_MS = 30_000;
/** Timeout for posting the entries of several `submit` calls as one list. */
const SHARED_POST_MS = 10_000;
/** A node may refuse a list with these codes again and again, and yet accept its entries one by one. */
const LIST_REFUSALS: ReadonlySet<string> = new Set(['mempool-full', 'quota-exceeded', 'too-many-waiting']);

type TimedRequest = RequestOptions & { readonly timeoutMs: number };
type PostResponse = Acknowledgement | ListAcknowledgement;
type Post = (query: WaitQuery, request: RequestOptions) => Promise<PostResponse>;

/** Options for building an entry and for retrying its submission. */
export interface SubmitOptions extends EntryChoices, KeyOption, Partial<RetryOptions> {
  /** An SSH signature of the text, as `ssh-keygen -Y sign` writes it. The entry then has no timestamp and no salt. */
  readonly signature?: string | undefined;
  /** Resolve only after the members have made the entry final. `timeoutMs` includes this wait. */
  readonly final?: boolean | undefined;
}

interface PosterDeps {
  readonly held: HeldRequests;
  readonly keyWarnings: KeyWarnings;
  /** Sends one POST /blocks request. */
  readonly post: (input: InputOf<'POST /blocks'>, request: RequestOptions & KeyOption) => Promise<PostResponse>;
  readonly status: (request: RequestOptions) => Promise<Status>;
  readonly waitFor: (id: string, options: WaitOptions) => Promise<Confirmed>;
}

/** Implements `submit` and `submitAll` of MinichainClient, where their behaviour is documented. */
export class Poster {
  readonly #deps: PosterDeps;
  readonly #shared = new SharedPosts((entries) => this.#postListForFinal(entries));

  constructor(deps: PosterDeps) {
    this.#deps = deps;
  }

  async submit(entry: string | Pick<PreparedEntry, 'id' | 'body'>, options: SubmitOptions): Promise<Acknowledgement> {
    checkArgument('entry', entry, 'a string', 'a result of prepareEntry');
    checkOptions(options);
    const { final = false, signature, idempotencyKey, timeoutMs = SUBMIT_TIMEOUT_MS } = options;
    const leftMs = timeLeft(timeoutMs);
    const text = (data: string): PreparedEntry =>
      signature === undefined ? prepareEntry(data, options) : prepareSigned(data, signature);
    const { id, body } = typeof entry === 'string' ? text(entry) : entry;
    this.#deps.keyWarnings.check(body);
    let mayShare =
      final && options.signal === undefined && idempotencyKey === undefined && timeoutMs >= 2 * SHARED_POST_MS;
    const post: Post = (query, request) => this.#deps.post({ query, body }, { ...request, idempotencyKey });
    const attempt = async (request: TimedRequest): Promise<PostResponse> => {
      if (!final) return post({}, request);
      if (mayShare && leftMs() >= SHARED_POST_MS) {
        try {
          const shared = await this.#shared.add({ id, body });
          if (shared !== undefined) return shared;
        } catch (error) {
          if (!(error instanceof MinichainError)) throw error;
          // If one entry is at fault, each needs its own response. So it does if the quota is renewed too late for
          // this call, because some entries may still fit.
          const isOverQuota = error.code === 'quota-exceeded' && (error.retryAfterMs ?? Infinity) >= leftMs();
          const isBusy = error.isTransient && !isOverQuota;
          mayShare = isBusy && !LIST_REFUSALS.has(error.code);
          if (isBusy) throw error;
        }
      }
      return this.#postForFinal(post, { ...request, timeoutMs: Math.min(request.timeoutMs, leftMs()) });
    };
    const ack = await this.#postWithRetry<Acknowledgement>(attempt, options, (created) =>
      created.id === id ? undefined : `the node created entry ${created.id} instead of ${id}`,
    );
    if (!final || ack.final === true) return ack;
    const wait = { final, timeoutMs: leftMs(), signal: options.signal };
    const { status, block, confirmations } = await this.#deps.waitFor(id, wait);
    const { wasKnown, wasRepeated } = ack;
    return {
      id,
      status,
      block,
      confirmations,
      final,
      ...(wasKnown && { wasKnown }),
      ...(wasRepeated && { wasRepeated }),
    };
  }

  async submitAll(
    list: readonly (string | Pick<PreparedEntry, 'id' | 'body'>)[] | PreparedEntries,
    options: Omit<SubmitOptions, 'signature' | 'final' | 'idempotencyKey'>,
  ): Promise<ListAcknowledgement> {
    checkArgument('list', list, 'an array', 'a result of prepareEntries');
    checkOptions(options);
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
  async #postForFinal(post: Post, limit: TimedRequest): Promise<PostResponse> {
    const request = sharedLimit(limit);
    try {
      const hold = (timeoutMs: number): Promise<PostResponse> => post({ wait: 'final', timeoutMs }, request());
      const ack = await this.#deps.held.attempt(limit.timeoutMs, hold);
      if (ack !== undefined) return ack;
    } catch (error) {
      throw error instanceof MinichainError && error.code === 'no-members' ? noMembers() : error;
    }
    if (!(await this.#deps.status(request())).final) throw noMembers();
    return post({}, request());
  }

  /** Posts the entries as one list. An entry's acknowledgement is `final` only if its block is known. */
  async #postListForFinal(entries: readonly SharedEntry[]): Promise<Acknowledgement[]> {
    const request = sharedLimit({ timeoutMs: SHARED_POST_MS });
    const body = { data: entries.map((entry) => entry.body) };
    const hold = (timeoutMs: number): Promise<PostResponse> =>
      this.#deps.post({ query: { wait: 'final', timeoutMs }, body }, request());
    const ack = await this.#deps.held.attempt(SHARED_POST_MS, hold, { throwsIfFull: true });
    if (ack === undefined || !('ids' in ack) || entries.some(({ id }, at) => ack.ids[at] !== id)) return [];
    const { ids, status, final, block: last, confirmations = 1 } = ack;
    const known = new Set(ack.knownIds);
    const stateOf = (id: string): Acknowledgement => ({ id, status, ...(known.has(id) && { wasKnown: true }) });
    if (final !== true || !last) return ids.map(stateOf);
    return ids.map((id, at) => {
      const block = ack.blocks?.[at];
      if (block === undefined) return stateOf(id);
      return { ...stateOf(id), block, confirmations: confirmations + last.index - block.index, final };
    });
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
