import type {
  AnchorView,
  Anchors,
  AuthorPage,
  Bans,
  ChainPage,
  EntrySafety,
  Forks,
  HeaderPage,
  HistoryProof,
  LiftedBans,
  Members,
  MempoolPage,
  MinedBlocks,
  NetworkView,
  Pace,
  PeerLink,
  Peers,
  Receipt,
  Receipts,
  Status,
  StoredBlock,
  SyncView,
  TransactionStatus,
  Witnesses,
} from './answers.js';
import type { HistoryQuery } from '../consensus/history/query.js';
import type { JsonProof } from '../consensus/proofs/work/json-proof.js';
import { readHeaders } from '../consensus/proofs/work/read-headers.js';
import type { HeaderSource } from '../consensus/proofs/work/trusted-headers.js';
import { readEvents, type EventsOptions, type ReceivedEvent } from './events.js';
import { followEntries, type Followed, type FollowOptions } from './follow.js';
import { continueHeaders } from './header-file.js';
import { HeldRequests, type WaitQuery } from './held-requests.js';
import { readHistory, type HistoryItem, type HistoryOptions } from './history.js';
import { Http, type Answer, type RequestOptions } from './http.js';
import { KeyWarnings } from './key-warnings.js';
import { mineBlocks } from './mine.js';
import { MinichainError } from './minichain-error.js';
import { defaultFetch } from './node-fetch.js';
import { Nodes, type ClientOptions } from './nodes.js';
import {
  prepareEntry,
  prepareList,
  prepareSigned,
  type EntryChoices,
  type PreparedEntries,
  type PreparedEntry,
} from './prepare-entry.js';
import { requestHistoryProof, type ProofRoutes } from './prove-history.js';
import { receiptOf } from './receipt.js';
import { retry, type RetryOptions } from './retry.js';
import { queryText, requestOf, type AnswerOf, type InputOf, type QueryOf, type Route } from './routes.js';
import { SharedPosts, type SharedEntry } from './shared-posts.js';
import { noMembers, waitForEntry, type Confirmed, type WaitOptions } from './wait-for.js';

const SUBMIT_TIMEOUT_MS = 30_000;
/** For the one attempt to post the entries of several callers as a list. */
const SHARED_POST_MS = 10_000;
/** For a request that the node holds until the proof is signed, which is at most half of this time. */
const HELD_PROOF_MS = 10_000;
/** Calendars may be slow, and the first time the node hashes its whole chain. */
const ANCHOR_TIMEOUT_MS = 60_000;

type TimedRequest = RequestOptions & { readonly timeoutMs: number };
type Post = (query: WaitQuery, request: RequestOptions) => Promise<Receipt | Receipts>;

/** How a post is repeated, and what is chosen of its entry. */
export interface SubmitOptions extends EntryChoices, Partial<RetryOptions> {
  /** An SSH signature of the text, as `ssh-keygen -Y sign` writes it. The entry then has no timestamp and no salt. */
  readonly signature?: string | undefined;
  /** Resolve only once the members have made the entry final; `timeoutMs` is for this, too. */
  readonly final?: boolean | undefined;
}

/** Where the headers of a proof begin, and of which block it has to be. */
export type ProofOptions = QueryOf<'GET /transactions/:id/proof'> & RequestOptions;

export interface OtsOptions extends RequestOptions {
  /** `file`: of the file whose SHA-256 is the salt of the entry. By default of the entry itself. */
  readonly stamped?: 'entry' | 'file' | undefined;
  /** The file leads on to Bitcoin, for `ots verify`. Refused with `block-unanchored` until an anchor of the node reaches the block. */
  readonly anchor?: 'bitcoin' | undefined;
  /** The block of an older proof: refused with `block-undone` unless the entry is in it still. */
  readonly block?: string | undefined;
}

/** The REST API of one node, or of several as if they were one. Every method throws a MinichainError when the node refuses or cannot be reached. */
export class MinichainClient {
  readonly #http: Http | Nodes;
  readonly #held: HeldRequests;
  readonly #keyWarnings: KeyWarnings;
  readonly #shared = new SharedPosts((entries) => this.#postListForFinal(entries));

  /**
   * @param url such as http://127.0.0.1:8091. Of a list, the next node is asked when one does not answer; a post never becomes two
   *   entries by that, and nodes of other networks are not used.
   * @throws MinichainError `bad-url`, `bad-token`
   */
  constructor(url: string | readonly string[], options: ClientOptions = {}) {
    const isOne = typeof url === 'string' && options.genesis === undefined;
    const settings = { ...options, fetch: options.fetch ?? defaultFetch };
    this.#http = isOne ? new Http(url, settings) : new Nodes([url].flat(), settings);
    this.#held = new HeldRequests([url].flat().length);
    this.#keyWarnings = new KeyWarnings(options.onWarning);
  }

  /** The address of the node that is in use. */
  get url(): string {
    return this.#http.url;
  }

  /** Any route that answers JSON, with the body as it came and the id of the event that the answer is not older than. */
  ask<R extends Route>(route: R, input: InputOf<R>, options?: RequestOptions): Promise<Answer<AnswerOf<R>>> {
    const { method, path, body } = requestOf(route, input);
    return this.#http.json(method, path, body, options);
  }

  status(options?: RequestOptions): Promise<Status> {
    return this.#ask('GET /status', {}, options);
  }

  /** The rules of the network, as parameters. */
  network(options?: RequestOptions): Promise<NetworkView> {
    return this.#ask('GET /network', {}, options);
  }

  /** The newest blocks of the active chain, or those from a height up. */
  chain(query: QueryOf<'GET /chain'> = {}, options?: RequestOptions): Promise<ChainPage> {
    return this.#ask('GET /chain', { query }, options);
  }

  /** How fast the newest blocks came, and how hard each was to find. */
  pace(query: QueryOf<'GET /chain/pace'> = {}, options?: RequestOptions): Promise<Pace> {
    return this.#ask('GET /chain/pace', { query }, options);
  }

  headers(query: QueryOf<'GET /headers'> = {}, options?: RequestOptions): Promise<HeaderPage> {
    return this.#ask('GET /headers', { query }, options);
  }

  /** All headers of the active chain, for verifyOtsProof and verifyMerkleBlock. */
  allHeaders(options?: RequestOptions): Promise<HeaderSource> {
    return readHeaders({ network: () => this.network(options), headers: (query) => this.headers(query, options) });
  }

  /**
   * The same as a file, 80 bytes a block, for verifyReceipt and `minichain verify --headers`.
   * @param kept an older file: only what is new is asked for.
   */
  headerFile(kept: Uint8Array = new Uint8Array(), options: RequestOptions = {}): Promise<Uint8Array> {
    return continueHeaders(this, kept, options);
  }

  /** The tree of blocks: the active chain, side blocks and orphans. */
  forks(query: QueryOf<'GET /forks'> = {}, options?: RequestOptions): Promise<Forks> {
    return this.#ask('GET /forks', { query }, options);
  }

  /** @param id a height on the active chain, or the hash of any stored block. */
  block(id: number | string, options?: RequestOptions): Promise<StoredBlock> {
    return this.#ask('GET /blocks/:id', { params: { id } }, options);
  }

  blockBytes(id: number | string, options?: RequestOptions): Promise<Uint8Array> {
    return this.#http.bytes(`/blocks/${encodeURIComponent(id)}?format=raw`, options);
  }

  transaction(id: string, options?: RequestOptions): Promise<TransactionStatus> {
    return this.#ask('GET /transactions/:id', { params: { id } }, options);
  }

  /** The bytes that the id is the hash of. */
  transactionBytes(id: string, options?: RequestOptions): Promise<Uint8Array> {
    return this.#http.bytes(`/transactions/${encodeURIComponent(id)}?format=raw`, options);
  }

  /** The SSH signature of a signed entry, as `ssh-keygen -Y sign` wrote it. */
  signature(id: string, options?: RequestOptions): Promise<string> {
    return this.#http.text(`/transactions/${encodeURIComponent(id)}?format=sig`, options);
  }

  /** What the entry is worth: the work on it, and what it would take to undo it. */
  safety(id: string, options?: RequestOptions): Promise<EntrySafety> {
    return this.#ask('GET /transactions/:id/safety', { params: { id } }, options);
  }

  /** Entries of the active chain that a key signed, the newest first. */
  entriesBy(query: QueryOf<'GET /transactions'>, options?: RequestOptions): Promise<AuthorPage> {
    return this.#ask('GET /transactions', { query }, options);
  }

  /** Hashes of all blocks that the node has given to OpenTimestamps calendars. */
  anchors(options?: RequestOptions): Promise<Anchors> {
    return this.#ask('GET /anchors', {}, options);
  }

  /** Lets the node anchor all blocks up to its tip in Bitcoin now. `no-calendars` where it has none. */
  anchor(options: RequestOptions = {}): Promise<AnchorView> {
    return this.#ask('POST /anchors', {}, { timeoutMs: ANCHOR_TIMEOUT_MS, ...options });
  }

  /** Keys that have signed blocks, and what does not fit this chain. */
  witnesses(query: QueryOf<'GET /witnesses'> = {}, options?: RequestOptions): Promise<Witnesses> {
    return this.#ask('GET /witnesses', { query }, options);
  }

  /** Whose votes make blocks final, and who of them is missing. */
  members(options?: RequestOptions): Promise<Members> {
    return this.#ask('GET /members', {}, options);
  }

  /**
   * Every version of the member list, as the text that verifyTlogProof takes.
   * @throws MinichainError 409 `not-migrated` while the list is not in the log, `no-members` without a list.
   */
  memberExport(options?: RequestOptions): Promise<string> {
    return this.#http.text('/members/export', options);
  }

  /** Lets the node approve version 1 of the member list without waiting for older peers. Migration cannot be undone. */
  migrateMembers(options?: RequestOptions): Promise<Members> {
    return this.#ask('POST /members/migrate', {}, options);
  }

  mempool(query: QueryOf<'GET /mempool'> = {}, options?: RequestOptions): Promise<MempoolPage> {
    return this.#ask('GET /mempool', { query }, options);
  }

  peers(options?: RequestOptions): Promise<Peers> {
    return this.#ask('GET /peers', {}, options);
  }

  /** Ends the session with a node, and refuses links with it until connectPeer. */
  disconnectPeer(id: string, options?: RequestOptions): Promise<PeerLink> {
    return this.#ask('POST /peers/:id/disconnect', { params: { id } }, options);
  }

  connectPeer(id: string, options?: RequestOptions): Promise<PeerLink> {
    return this.#ask('POST /peers/:id/connect', { params: { id } }, options);
  }

  bans(options?: RequestOptions): Promise<Bans> {
    return this.#ask('GET /peers/bans', {}, options);
  }

  /** @param subject a node id, a key, a host, or a subject as `bans` shows it. */
  liftBan(subject: string, options?: RequestOptions): Promise<LiftedBans> {
    return this.#ask('DELETE /peers/bans/:subject', { params: { subject } }, options);
  }

  /** Makes the node ask its peers for a better chain, and shows how far it is. */
  sync(options?: RequestOptions): Promise<SyncView> {
    return this.#ask('GET /sync', {}, options);
  }

  /** Mines blocks, however long it takes; `timeoutMs` is for all together. @throws as mineBlocks. */
  mine(blocks = 1, options?: RequestOptions): Promise<MinedBlocks> {
    return mineBlocks((body, request) => this.#ask('POST /mine', { body }, request), blocks, options);
  }

  /**
   * Posts an entry, and resolves once it is on the node's disk. Timestamp and salt are chosen here, so a request that is
   * repeated, because the node is busy or the answer was lost, never makes a second entry.
   * @param entry a text, or what prepareEntry or prepareSigned made.
   * @param options with `timeoutMs` for all attempts, by default 30 s.
   * @throws MinichainError: the node's refusal, the last failure when the time is up, or as prepareEntry; with `final` as waitForEntry.
   */
  async submit(entry: string | Pick<PreparedEntry, 'id' | 'body'>, options: SubmitOptions = {}): Promise<Receipt> {
    const { final = false, signature, timeoutMs = SUBMIT_TIMEOUT_MS } = options;
    const endMs = performance.now() + timeoutMs;
    const text = (data: string): PreparedEntry =>
      signature === undefined ? prepareEntry(data, options) : prepareSigned(data, signature);
    const { id, body } = typeof entry === 'string' ? text(entry) : entry;
    this.#keyWarnings.check(body);
    const mayShare = final && options.signal === undefined && timeoutMs >= 2 * SHARED_POST_MS;
    if (mayShare && (await this.#shared.add({ id, body }))) return { id, status: 'confirmed' };
    const post: Post = (query, request) => this.#ask('POST /blocks', { query, body }, request);
    const receipt = await this.#post<Receipt>(
      (request) => (final ? this.#postForFinal(post, request) : post({}, request)),
      mayShare ? { ...options, timeoutMs: endMs - performance.now() } : options,
      (made) => (made.id === id ? undefined : `the node made entry ${made.id} of it, not ${id}`),
    );
    if (!final) return receipt;
    if (receipt.final !== true) {
      await this.waitFor(id, { final, timeoutMs: endMs - performance.now(), signal: options.signal });
    }
    return { id, status: 'confirmed' };
  }

  /** As submit, of up to 1,000 texts or entries, signed ones too: all of them or none. The same text twice is one entry. */
  async submitAll(
    list: readonly (string | Pick<PreparedEntry, 'id' | 'body'>)[] | PreparedEntries,
    options: Omit<SubmitOptions, 'signature' | 'final'> = {},
  ): Promise<Receipts> {
    const entries = 'ids' in list ? list : prepareList(list, options);
    this.#keyWarnings.check(entries.body);
    const post = (request: RequestOptions): Promise<Receipt | Receipts> =>
      this.#ask('POST /blocks', { body: entries.body }, request);
    return this.#post<Receipts>(post, options, ({ ids }) => {
      const at = entries.ids.findIndex((id, index) => ids[index] !== id);
      return at < 0 ? undefined : `the node made entry ${ids[at]} of item ${at}, not ${entries.ids[at]}`;
    });
  }

  /** Resolves once the entry has its confirmations, or is final. @throws as waitForEntry. */
  waitFor(id: string, options?: WaitOptions): Promise<Confirmed> {
    const node = {
      held: this.#held,
      status: (request: RequestOptions) => this.status(request),
      transaction: (entry: string, query: WaitQuery, request: RequestOptions) =>
        this.#ask('GET /transactions/:id', { params: { id: entry }, query }, request),
    };
    return waitForEntry(node, id, options);
  }

  /** What happens on the node, for `for await`. @throws as readEvents. */
  events(options: EventsOptions = {}): AsyncGenerator<ReceivedEvent, void, void> {
    return readEvents(this.#http, options);
  }

  /** Every entry of the chain once and in order, then new ones, for `for await`. @throws as followEntries. */
  follow(options: FollowOptions = {}): AsyncGenerator<Followed, void, void> {
    return followEntries(this, options);
  }

  /** The entries with a key, by authors or in a time range, oldest first, for `for await`. @throws as readHistory. */
  history(query: HistoryQuery, options: HistoryOptions = {}): AsyncGenerator<HistoryItem, void, void> {
    return readHistory(this.#http, query, options);
  }

  /**
   * Asks the members to sign that the history of a query is complete, for verifyHistoryProof. The query becomes a permanent, public entry.
   * @param options with `timeoutMs` for the members' signatures, by default 60 s. @throws as requestHistoryProof.
   */
  proveHistory(query: HistoryQuery, options: Partial<RetryOptions> = {}): Promise<HistoryProof> {
    const routes: ProofRoutes = {
      post: ({ authors, ...rest }, timeoutMs, request) =>
        this.#ask(
          'POST /history/proofs',
          { query: { timeoutMs }, body: { ...rest, authors: authors && [...authors] } },
          request,
        ),
      get: (id, timeoutMs, request) =>
        this.#ask('GET /history/proofs/:id', { params: { id }, query: { timeoutMs } }, request),
    };
    return requestHistoryProof(routes, query, options);
  }

  /** A proof that the entry is in the chain, for verifyProof. 409 `entry-pending` while it is in no block. */
  proof(id: string, { headers, signers, block, ...options }: ProofOptions = {}): Promise<JsonProof> {
    return this.#ask('GET /transactions/:id/proof', { params: { id }, query: { headers, signers, block } }, options);
  }

  /** A proof of about 1 kB, however long the chain is, for verifyReceipt. Errors as for `proof`. */
  async receipt(id: string, options?: RequestOptions): Promise<JsonProof> {
    return receiptOf(await this.proof(id, { headers: 'block', ...options }));
  }

  /**
   * The proof that members have signed, for verifyTlogProof. They sign a moment after the entry is final.
   * @param options with `timeoutMs` for which it waits for that, by default 10 s; then 409 `block-unsigned` or `entry-pending`.
   */
  tlogProof(id: string, { timeoutMs = 10_000, signal }: RequestOptions = {}): Promise<string> {
    const entry = `/transactions/${encodeURIComponent(id)}`;
    const read = (): Promise<string> => this.#http.text(`${entry}/proof?format=tlog`, { signal });
    const hold = (holdMs: number): Promise<string> =>
      this.#http.text(entry + queryText({ wait: 'proof', timeoutMs: holdMs }), { signal, timeoutMs: HELD_PROOF_MS });
    const isEarly = ({ status, code }: MinichainError): boolean =>
      status === 409 && !['no-members', 'log-split'].includes(code);
    const attempt = async (attemptMs: number): Promise<string> => {
      try {
        return await read();
      } catch (error) {
        if (timeoutMs <= 0 || !(error instanceof MinichainError) || !isEarly(error)) throw error;
        const held = await this.#held.attempt(attemptMs, hold).catch((failure: unknown) => {
          // The node cannot wait for an entry that only a side block contains.
          throw failure instanceof MinichainError && failure.status === 404 ? error : failure;
        });
        if (held === undefined) throw error;
        // After a timeout the node responds with JSON. The route for proofs then says what is missing.
        return held.startsWith('{') ? read() : held;
      }
    };
    return retry(attempt, { timeoutMs, signal }, isEarly);
  }

  /** An OpenTimestamps proof, as it stands in an `.ots` file. */
  otsProof(id: string, { stamped, anchor, block, ...options }: OtsOptions = {}): Promise<Uint8Array> {
    const query = queryText({ format: 'ots', stamped, anchor, block });
    return this.#http.bytes(`/transactions/${encodeURIComponent(id)}/proof${query}`, options);
  }

  /** A merkleblock as hex digits, as gettxoutproof of Bitcoin Core gives it. */
  merkleBlock(id: string, { block, ...options }: Omit<OtsOptions, 'stamped' | 'anchor'> = {}): Promise<string> {
    const query = queryText({ format: 'merkleblock', block });
    return this.#http.text(`/transactions/${encodeURIComponent(id)}/proof${query}`, options);
  }

  async #ask<R extends Route>(route: R, input: InputOf<R>, options?: RequestOptions): Promise<AnswerOf<R>> {
    return (await this.ask(route, input, options)).body;
  }

  /** One request if the node can wait. In no case is an entry posted where it cannot become final. */
  async #postForFinal(post: Post, request: TimedRequest): Promise<Receipt | Receipts> {
    try {
      const hold = (timeoutMs: number): Promise<Receipt | Receipts> => post({ wait: 'final', timeoutMs }, request);
      const receipt = await this.#held.attempt(request.timeoutMs, hold);
      if (receipt !== undefined) return receipt;
    } catch (error) {
      throw error instanceof MinichainError && error.code === 'no-members' ? noMembers() : error;
    }
    if (!(await this.status(request)).final) throw noMembers();
    return post({}, request);
  }

  /** @returns whether all entries are final. */
  async #postListForFinal(entries: readonly SharedEntry[]): Promise<boolean> {
    const body = { data: entries.map((entry) => entry.body) };
    const hold = (timeoutMs: number): Promise<Receipt | Receipts> =>
      this.#ask('POST /blocks', { query: { wait: 'final', timeoutMs }, body }, { timeoutMs: SHARED_POST_MS });
    const receipt = await this.#held.attempt(SHARED_POST_MS, hold);
    return receipt?.final === true && 'ids' in receipt && entries.every(({ id }, at) => receipt.ids[at] === id);
  }

  async #post<T extends Receipt | Receipts>(
    send: (request: TimedRequest) => Promise<Receipt | Receipts>,
    { timeoutMs = SUBMIT_TIMEOUT_MS, signal, onRetry }: Partial<RetryOptions>,
    differenceOf: (receipt: T) => string | undefined,
  ): Promise<T> {
    const attempt = (attemptMs: number): Promise<Receipt | Receipts> => send({ signal, timeoutMs: attemptMs });
    const receipt = (await retry(attempt, { timeoutMs, signal, onRetry })) as T;
    const detail = differenceOf(receipt);
    if (detail !== undefined) throw new MinichainError({ code: 'other-id', detail });
    return receipt;
  }
}
