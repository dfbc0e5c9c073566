import type {
  AddInput,
  ActivityPage,
  AnchorView,
  Anchors,
  AuthorPage,
  Authors,
  Bans,
  ChainPage,
  ClassEnd,
  ClassSettings,
  ClassView,
  EntrySafety,
  Forks,
  GuestChange,
  HeaderPage,
  Health,
  HistoryProof,
  HistoryProofInput,
  HistoryPage,
  LabView,
  LiftedBans,
  LimitInput,
  LinkInput,
  ListedNodes,
  Cheat,
  CheatRequest,
  RecordedMessage,
  RecordedMessages,
  Members,
  MempoolPage,
  MinedBlocks,
  MiningRequest,
  NetworkView,
  NewChainInput,
  Pace,
  PartitionInput,
  PeerLink,
  PendingHistoryProof,
  Peers,
  ProcessInput,
  ProofQuery,
  RemoveInput,
  Acknowledgement,
  ListAcknowledgement,
  ShapeInput,
  SharesInput,
  Status,
  StoredBlock,
  SyncView,
  TransactionStatus,
  WalletView,
  Witnesses,
} from './answers.js';
import type { JsonProof } from '../consensus/proofs/work/json-proof.js';
import { checkArgument } from './arguments.js';
import type { WaitQuery } from './http/held-requests.js';
import { MinichainError } from './minichain-error.js';

/** The request body of POST /blocks. */
export interface PostedEntry {
  /** The text. A list posts one entry per text, and the node accepts all of them or none. */
  readonly data: string | readonly string[];
  /** Milliseconds since the epoch. */
  readonly timestamp?: number | undefined;
  /** The salt, in hex. */
  readonly salt?: string | undefined;
  /** An SSH signature of the text. */
  readonly signature?: string | undefined;
}

/** A list for POST /blocks. An item that is an object has its own timestamp and salt, or a signature. */
export interface PostedList extends Omit<PostedEntry, 'data' | 'signature'> {
  readonly data: readonly (string | PostedEntry)[];
}

/** The request body of POST /payments. */
export interface PostedPayment {
  /** The signed payment, in hex. */
  readonly payment: string;
}

/** The request body of POST /mine. */
export interface MineInput {
  readonly blocks: number;
  /** The node responds after at most this time, with the blocks mined so far. */
  readonly waitMs?: number | undefined;
  /** Makes the request idempotent: a repeated request with the same id continues the first and returns its blocks. */
  readonly requestId?: string | undefined;
  /** In a network with coins: the key that receives the rewards of these blocks, as 64 hex digits. */
  readonly to?: string | undefined;
}

export interface PageQuery {
  readonly from?: number | undefined;
  readonly limit?: number | undefined;
}

/**
 * The query, body and response types of every route that returns JSON, taken from the node's own schemas. Other formats
 * (`format=`) and the event stream have their own client methods.
 */
export interface Routes {
  'GET /status': { answer: Status };
  'GET /health/live': { answer: Health };
  'GET /health/members': { answer: Health };
  'GET /health/ready': { answer: Health };
  'GET /network': { answer: NetworkView };
  'GET /chain': { query: PageQuery; answer: ChainPage };
  'GET /chain/pace': { query: { readonly blocks?: number | undefined }; answer: Pace };
  'GET /headers': { query: PageQuery; answer: HeaderPage };
  'GET /forks': {
    query: {
      readonly from?: number | undefined;
      readonly to?: number | undefined;
      readonly limit?: number | undefined;
      readonly runs?: boolean | undefined;
    };
    answer: Forks;
  };
  'GET /blocks/:id': { query: Pick<PageQuery, 'limit'>; answer: StoredBlock };
  'POST /blocks': { query: WaitQuery; body: PostedEntry | PostedList; answer: Acknowledgement | ListAcknowledgement };
  'GET /transactions': { query: PageQuery & { readonly author: string }; answer: AuthorPage };
  'GET /transactions/:id': { query: WaitQuery; answer: TransactionStatus };
  'GET /transactions/:id/proof': { query: Pick<ProofQuery, 'headers' | 'signers' | 'block'>; answer: JsonProof };
  'GET /transactions/:id/safety': { answer: EntrySafety };
  'POST /payments': { query: WaitQuery; body: PostedPayment; answer: Acknowledgement };
  'GET /wallets/:key': {
    query: { readonly limit?: number | undefined; readonly cursor?: string | undefined };
    answer: WalletView;
  };
  'GET /wallets/:key/activity': {
    query: Routes['GET /wallets/:key']['query'] & { readonly proofs?: true | undefined };
    answer: ActivityPage;
  };
  'GET /history': {
    query: {
      readonly key?: string | undefined;
      readonly author?: string | readonly string[] | undefined;
      /** ISO 8601, or seconds since the epoch. */
      readonly since?: string | number | undefined;
      readonly until?: string | number | undefined;
      readonly after?: string | undefined;
      readonly order?: 'oldest' | 'newest' | undefined;
      readonly limit?: number | undefined;
    };
    answer: HistoryPage;
  };
  'GET /authors': { answer: Authors };
  'GET /anchors': { answer: Anchors };
  'POST /anchors': { answer: AnchorView };
  'GET /witnesses': {
    query: { readonly author?: string | undefined; readonly from?: string | undefined };
    answer: Witnesses;
  };
  'GET /members': { answer: Members };
  'POST /history/proofs': {
    query: Pick<WaitQuery, 'timeoutMs'> & { readonly part?: string | undefined };
    body: HistoryProofInput;
    answer: HistoryProof | PendingHistoryProof;
  };
  'GET /history/proofs/:id': { query: Pick<WaitQuery, 'timeoutMs'>; answer: HistoryProof | PendingHistoryProof };
  'GET /mempool': {
    query: {
      readonly offset?: number | undefined;
      readonly limit?: number | undefined;
      readonly author?: string | undefined;
      readonly order?: 'arrival' | 'mining' | undefined;
      readonly prefix?: string | undefined;
      readonly search?: string | undefined;
    };
    answer: MempoolPage;
  };
  'POST /mine': { body: MineInput; answer: MinedBlocks };
  'GET /peers': { answer: Peers };
  'POST /peers/:id/disconnect': { answer: PeerLink };
  'POST /peers/:id/connect': { answer: PeerLink };
  'GET /peers/bans': { answer: Bans };
  'DELETE /peers/bans/:subject': { answer: LiftedBans };
  'GET /sync': { answer: SyncView };
  'POST /sync': { answer: SyncView };
  'GET /lab': { answer: LabView };
  'GET /lab/nodes': { answer: ListedNodes };
  'GET /lab/messages': {
    query: {
      after?: string | undefined;
      about?: string | undefined;
      kind?: readonly RecordedMessage['kind'][] | undefined;
      peer?: string | undefined;
      routine?: boolean | undefined;
      notify?: boolean | undefined;
      entryLimit?: number | undefined;
      limit?: number | undefined;
    };
    answer: RecordedMessages;
  };
  'POST /lab/cheat': { body: CheatRequest; answer: Cheat };
  'POST /lab/check': { answer: LabView };
  'POST /lab/partition': { body: PartitionInput; answer: LabView };
  'POST /lab/links/:id': { body: LinkInput; answer: LabView };
  'DELETE /lab/links/:id': { answer: LabView };
  'POST /lab/shape': { body: ShapeInput; answer: LabView };
  'POST /lab/mining': { body: MiningRequest; answer: LabView };
  'POST /lab/limit': { body: LimitInput; answer: LabView };
  'POST /lab/shares': { body: SharesInput; answer: LabView };
  'POST /lab/leases/:id': { answer: LabView };
  'POST /lab/leases/:id/own': { answer: LabView };
  'POST /lab/leases/:id/end': { answer: LabView };
  'POST /lab/new-chain': { body?: NewChainInput; answer: LabView };
  'POST /lab/chains/:name': { answer: LabView };
  'POST /lab/nodes/:id/:verb': { body?: ProcessInput; answer: LabView };
  'POST /lab/add': { body?: AddInput; answer: LabView };
  'POST /lab/nodes/:id/remove': { body?: RemoveInput; answer: LabView };
  'POST /lab/leave': { answer: LabView };
  'POST /lab/heal': { answer: LabView };
  'POST /lab/reset': { answer: LabView };
  'GET /class': { answer: ClassView };
  'POST /class/settings': { body: ClassSettings; answer: ClassView };
  'POST /class/guests/:number': { body: GuestChange; answer: ClassView };
  'POST /class/end': { body: ClassEnd; answer: ClassView };
}

/** A method and path, such as "GET /chain". */
export type Route = keyof Routes;

export type AnswerOf<R extends Route> = Routes[R]['answer'];
export type QueryOf<R extends Route> = Routes[R] extends { readonly query: infer Query } ? Query : unknown;
export type BodyOf<R extends Route> = Routes[R] extends { readonly body?: infer Body } ? Body : undefined;

type NamesIn<Path extends string> = Path extends `${string}:${infer Name}/${infer Rest}`
  ? Name | NamesIn<Rest>
  : Path extends `${string}:${infer Name}`
    ? Name
    : never;
type ParamsOf<Names extends string> = [Names] extends [never]
  ? unknown
  : { readonly params: Readonly<Record<Names, string | number>> };

/** The path parameters, query and body of a request to the route. */
export type InputOf<R extends Route> = ParamsOf<NamesIn<R>> &
  (Routes[R] extends { readonly query: infer Query }
    ? Partial<Query> extends Query
      ? { readonly query?: Query | undefined }
      : { readonly query: Query }
    : unknown) &
  Pick<Routes[R], keyof Routes[R] & 'body'>;

type QueryValues = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

interface AnyInput {
  readonly params?: Readonly<Record<string, string | number>>;
  readonly query?: QueryValues | undefined;
  readonly body?: unknown;
}

/** Builds the method, path and body of a request to a route. */
export function requestOf<R extends Route>(
  route: R,
  input: InputOf<R>,
): { method: string; path: string; body: unknown } {
  const { params = {}, query = {}, body } = input as AnyInput;
  checkArgument('query', query, 'an object');
  checkArgument('params', params, 'an object');
  const [method = '', template] = route.split(' ');
  if (!template?.startsWith('/')) {
    throw new MinichainError({
      code: 'bad-argument',
      detail: '`route` must be a method and a path, as in "GET /status"',
    });
  }
  const path = template.replace(/:(\w+)/g, (_, name: string) => encodeURIComponent(params[name]!));
  return { method, path: path + queryText(query), body };
}

/** Builds a query string such as "?from=1&limit=2". Undefined values are omitted, and a list repeats its parameter. */
export function queryText(query: QueryValues): string {
  const pairs = Object.entries(query).flatMap(([name, values = []]) =>
    [values].flat().map((value) => `${name}=${encodeURIComponent(value)}`),
  );
  return pairs.length === 0 ? '' : `?${pairs.join('&')}`;
}
