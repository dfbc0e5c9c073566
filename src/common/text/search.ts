import { matchesHashPart, foldText, readPastedHash } from './pasted.js';
import { decodeRecord, readEnvelope } from '../records/read-envelope.js';

const MEMPOOL_PAGE_ENTRIES = 1_000;
const REFUSALS: ReadonlySet<unknown> = new Set([400, 414, 431]);
const DIGEST_DIGITS = 64;
/**
 * Matches a SHA-256 digest in the pasted output of a hashing tool. Older versions of certutil print a space after each
 * byte.
 */
const DIGEST = /(?<![\da-z])(?:[\da-f]{64}|(?:[\da-f]{2} ){31}[\da-f]{2})(?![\da-z])/g;

interface SearchedEntry {
  readonly id: string;
  readonly data: string | null;
  readonly salt: string | null;
  readonly author?: string | undefined;
  readonly payer?: string | undefined;
  readonly outputs?: readonly { readonly owner: string }[] | undefined;
}

interface Matcher {
  readonly matchesHash: (hash: string) => boolean;
  readonly matchesEntry: (entry: SearchedEntry) => boolean;
}

/** Returns the predicates that decide what a query matches, for the `search` command and the page. */
export function matcherOf(query: string): Matcher {
  const text = foldText(query).trim();
  const part = readPastedHash(text.replace(/^sha-?256[:=]/, ''));
  const digests = new Set(text.match(DIGEST)?.map((digest) => digest.replaceAll(' ', '')));
  const matchesHash = (hash: string): boolean => part !== undefined && matchesHashPart(part, hash);
  const contains = (content: string): boolean =>
    foldText(content).includes(text) || (content.includes('\\') && foldText(unescaped(content)).includes(text));
  return {
    matchesHash,
    matchesEntry: ({ id, data, salt, author, payer, outputs = [] }) =>
      matchesHash(id) ||
      (payer !== undefined && [payer, ...outputs.map(({ owner }) => owner)].some(matchesHash)) ||
      (data !== null && (contains(data) || contains(recordTextOf(data) ?? ''))) ||
      (author !== undefined && query.includes(author)) ||
      // An entry that stamps a file has the file's SHA-256 as its salt.
      (salt?.length === DIGEST_DIGITS && (digests.has(salt) || matchesHash(salt))),
  };
}

/** Many programs write "ü" as an escape in JSON. People search for the letter. */
export function unescaped(json: string): string {
  return json.replaceAll(
    /\\(?:u([\da-f]{4})|(["/\\]))/gi,
    (_, hex: string, plain?: string) => plain ?? String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

/** Returns the record, or the part of one, that an envelope holds. */
export function recordTextOf(data: string): string | undefined {
  const envelope = readEnvelope(data);
  return envelope && decodeRecord([envelope])?.text;
}

/**
 * Returns the test behind `GET /mempool?search=`. It also passes every part of a longer record, because the text may
 * span two parts, which only the caller joins.
 */
export function candidatesOf(query: string): (entry: SearchedEntry) => boolean {
  const { matchesEntry } = matcherOf(query);
  return (entry) => matchesEntry(entry) || (readEnvelope(entry.data ?? '')?.parts ?? 1) > 1;
}

export type MempoolFilter = { readonly prefix: string } | { readonly search: string };

type ReadMempool<Entry> = (query: {
  offset?: number;
  limit: number;
  prefix?: string;
  search?: string;
}) => Promise<{ transactions: number; entries: readonly Entry[] }>;

/**
 * Reads, in pages, at least those pending entries that pass one of the filters. The caller must test each entry, and
 * may get it twice: if the node refuses a filter, such as a very long text, or more than a page of entries pass it, the
 * whole mempool follows.
 */
export async function* mempoolCandidates<Entry>(
  read: ReadMempool<Entry>,
  filters: readonly MempoolFilter[],
): AsyncGenerator<readonly Entry[]> {
  const limit = MEMPOOL_PAGE_ENTRIES;
  for (const filter of filters) {
    const page = await read({ limit, ...filter }).catch((error: unknown) => {
      if (!isRefusal(error)) throw error;
    });
    if (page !== undefined) yield page.entries;
    if (page !== undefined && page.entries.length < limit) continue;
    yield* mempoolPages(read);
    return;
  }
}

/** Reports whether a client's error, or its cause, says that the request was invalid or too long. */
function isRefusal(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return REFUSALS.has(Reflect.get(error, 'status')) || isRefusal(error.cause);
}

/**
 * Reads the whole mempool in pages; an entry may appear twice. Mining moves the remaining entries towards the front, so
 * reading forwards could skip some. A mempool of several pages is therefore read from the back.
 */
export async function* mempoolPages<Entry>(read: ReadMempool<Entry>): AsyncGenerator<readonly Entry[]> {
  const limit = MEMPOOL_PAGE_ENTRIES;
  const { transactions, entries } = await read({ limit });
  yield entries;
  if (transactions <= limit) return;
  for (let page = Math.ceil(transactions / limit) - 1; page >= 0; page--) {
    yield (await read({ offset: page * limit, limit })).entries;
  }
}

interface ForksPage<Block> {
  readonly tip: { readonly height: number };
  readonly to: number;
  readonly blocks: readonly Block[];
}

/** Lists the side blocks from this height on, newest first. */
export async function sideBlocksFrom<Block extends { readonly status: string }>(
  read: (query: { from: number }) => Promise<ForksPage<Block>>,
  from: number,
): Promise<Block[]> {
  const { tip, to, blocks } = await read({ from });
  const newer = to < tip.height ? await sideBlocksFrom(read, to + 1) : [];
  return [...newer, ...blocks.filter(({ status }) => status === 'side').toReversed()];
}

/** Most side blocks have only a coinbase, and need not be read. */
export function hasContents({ entries, payments }: { entries: number | null; payments?: number | undefined }): boolean {
  return (entries ?? 0) + (payments ?? 0) > 0;
}

/** Reads the newest `limit` items of a wallet's activity. */
export async function newestActivity<Item extends { readonly id: string }>(
  read: (query: { cursor?: string }) => Promise<{ items: readonly Item[]; next: string | null }>,
  limit: number,
): Promise<Item[]> {
  const items = new Map<string, Item>();
  let cursor: string | undefined;
  do {
    const page = await read(cursor === undefined ? {} : { cursor });
    for (const item of page.items) {
      // A payment that is mined between two pages is on both. Its later state and place count.
      items.delete(item.id);
      items.set(item.id, item);
    }
    cursor = page.next ?? undefined;
  } while (cursor !== undefined && items.size < limit);
  return [...items.values()].slice(0, limit);
}

/** Orders hits by height, starting with those that are in no block. */
export function newestFirst(
  one: { readonly height: number | null },
  other: { readonly height: number | null },
): number {
  return (other.height ?? Number.MAX_SAFE_INTEGER) - (one.height ?? Number.MAX_SAFE_INTEGER);
}
