import type { ChainPage, HeaderPage, Status, StoredBlock, TransactionView } from '../answers.js';
import { hash256 } from '../../consensus/hash.js';
import { bytesOfHex } from '../bytes.js';
import type { RequestOptions } from '../http/http.js';
import { MinichainError } from '../minichain-error.js';
import { NoBlocksWatch, type NoBlocks } from '../entries/no-blocks.js';
import { after, heightsToMark, parsePosition, positionText, type Position } from './position.js';
import { pause, pollDelay, retry } from '../http/retry.js';
import type { QueryOf } from '../routes.js';

const PAGE_BLOCKS = 50;
const START_MS = 30_000;
const UNKNOWN_BLOCK = 'block-not-found';

export interface FollowOptions {
  /**
   * Where to start. A string is the `position` of an item that was yielded earlier, and the iteration continues after
   * that item. A number is the height of the first block to read. The default is the start of the chain.
   */
  readonly from?: string | number | undefined;
  /**
   * Confirmations that an entry needs before it is yielded; its own block counts as one. The default is 1. With 6,
   * reorganisations are very rarely visible.
   */
  readonly confirmations?: number | undefined;
  /** Aborting this signal ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Keep retrying even if no node responds in the first 30 s or a node refuses permanently. Only `signal` or an invalid
   * position then ends the iteration.
   */
  readonly isPatient?: boolean | undefined;
  /** Called before a failed request is repeated. */
  readonly onRetry?: ((error: MinichainError) => void) | undefined;
  /**
   * Called when an entry is waiting for its `confirmations` and no new block arrives. It is called once for each
   * distinct reason for the stall.
   */
  readonly onNoBlocks?: ((stall: NoBlocks) => void) | undefined;
}

/** An entry of the chain. */
export interface FollowedEntry {
  readonly type: 'entry';
  readonly entry: TransactionView & { readonly data: string };
  /** The entry's block. `time` is in seconds since the epoch, by the miner's clock. */
  readonly block: { readonly height: number; readonly hash: string; readonly time: number };
  /**
   * A short text that marks this item. Store it together with the result of processing the entry, and pass it as `from`
   * to resume.
   */
  readonly position: string;
}

/**
 * A reorganisation undid the entries of all blocks above `height`. Entries that the new branch contains are yielded
 * again.
 */
export interface FollowedUndone {
  readonly type: 'undone';
  readonly height: number;
  readonly position: string;
}

export type Followed = FollowedEntry | FollowedUndone;

interface Node {
  block(id: string, options?: RequestOptions): Promise<StoredBlock>;
  chain(query: QueryOf<'GET /chain'>, options?: RequestOptions): Promise<ChainPage>;
  headers(query: QueryOf<'GET /headers'>, options?: RequestOptions): Promise<HeaderPage>;
  status(options: RequestOptions): Promise<Status>;
}

/**
 * Yields every entry of the active chain in order, then new entries as they arrive. Blocks are requested by height, and
 * each must link to the previous one. No entry is therefore missed or repeated when a node restarts or another node
 * takes over.
 * @throws MinichainError `bad-position`; `position-gone` if the position belongs to a chain that the nodes do not have;
 * the last failure if no node responds in the first 30 s.
 */
export async function* followEntries(
  node: Node,
  { from = 0, confirmations = 1, signal, isPatient = false, onRetry, onNoBlocks }: FollowOptions,
): AsyncGenerator<Followed, void, void> {
  const reader = new ChainReader(node, signal, isPatient, onRetry);
  const watch = new NoBlocksWatch(node);
  try {
    let at = typeof from === 'string' ? parsePosition(from) : await reader.positionBelow(from);
    let hasRead = typeof from !== 'string';
    let idlePolls = 0;
    for (;;) {
      const [last] = at.marks;
      const page = await reader.page(at.entries === 0 ? last.height + 1 : last.height);
      const newest = page.length - 1;
      let isLinked = page.blocks.length > 0 || page.tip.endsWith(last.hash);
      for (const block of page.blocks) {
        if (block.index > newest - confirmations + 1) break;
        const isPartlyRead = at.entries > 0;
        isLinked = (isPartlyRead ? block.hash : block.previousHash).endsWith(at.marks[0].hash);
        if (!isLinked) break;
        const blockInfo = { height: block.index, hash: block.hash, time: block.time };
        const end = isPartlyRead ? { ...at, entries: 0 } : after(at, blockInfo);
        const entries = block.transactions.filter((entry) => entry.data !== null) as FollowedEntry['entry'][];
        for (const [index, entry] of entries.entries()) {
          if (index < at.entries) continue;
          const position = positionText({ ...end, entries: (index + 1) % entries.length });
          yield { type: 'entry', entry, block: blockInfo, position };
        }
        at = end;
        idlePolls = 0;
      }
      if (!isLinked) {
        const fork = await reader.forkOf(at, newest, hasRead);
        if (fork !== undefined) {
          at = fork;
          yield { type: 'undone', height: at.marks[0].height, position: positionText(at) };
          continue;
        }
      }
      hasRead = true;
      if (page.blocks.length === PAGE_BLOCKS && at.marks[0] !== last) continue;
      const held = page.blocks.find(
        ({ index, transactions }) =>
          index > newest - confirmations + 1 && transactions.some(({ data }) => data !== null),
      );
      if (held !== undefined && onNoBlocks !== undefined) {
        const has = newest - held.index + 1;
        const stall = await watch.poll(has, signal, { height: newest });
        if (stall !== undefined) {
          const missing = stall.needs === 'blocks' ? confirmations - has : 0;
          onNoBlocks({ confirmations: has, missing, reason: stall.reason });
        }
      }
      await pause(pollDelay(idlePolls++), signal);
    }
  } catch (error) {
    if (!signal?.aborted) throw error;
  }
}

/**
 * Reads blocks and headers from a node. After the first response, transient failures are retried without a time limit.
 */
class ChainReader {
  #hasAnswered = false;

  constructor(
    private readonly node: Node,
    private readonly signal: AbortSignal | undefined,
    private readonly isPatient: boolean,
    private readonly onRetry: FollowOptions['onRetry'],
  ) {}

  page(from: number): Promise<ChainPage> {
    return this.#request(() => this.node.chain({ from, limit: PAGE_BLOCKS }, { signal: this.signal }));
  }

  /** @throws MinichainError `bad-position` if the chain is too short. */
  async positionBelow(height: number): Promise<Position> {
    const marks: { height: number; hash: string }[] = [];
    for (const marked of heightsToMark(Math.max(0, height - 1))) {
      const hash = await this.#hashAt(marked);
      if (hash === undefined) {
        const detail = `\`from\` is block ${height}, but the chain has not reached block ${marked} yet`;
        throw new MinichainError({ code: 'bad-position', detail });
      }
      marks.push({ height: marked, hash });
    }
    return { entries: 0, marks: marks as unknown as Position['marks'] };
  }

  /**
   * Finds where the node's chain diverges from a position. The position's `marks` are its own block and selected
   * ancestors. Returns the position of the highest mark that is in the node's chain. Returns undefined if the node is
   * merely behind, that is, if its chain matches every mark up to its own height.
   * @param isKnown whether a node has accepted this position before.
   * @throws MinichainError `position-gone`
   */
  async forkOf({ marks }: Position, newest: number, isKnown: boolean): Promise<Position | undefined> {
    const [last] = marks;
    const within = marks.findIndex(({ height }) => height <= newest);
    for (const [index, mark] of marks.entries()) {
      if (index < within || !(await this.#hashAt(mark.height))?.endsWith(mark.hash)) continue;
      const isBehind = index === within && newest < last.height;
      const isOther = mark.height === 0 && last.height > 0 && (!isBehind || !isKnown) && !(await this.#has(last.hash));
      if (isOther) break;
      if (isBehind || index === 0) return undefined;
      return { entries: 0, marks: marks.slice(index) as unknown as Position['marks'] };
    }
    const detail = `the position belongs to a chain with block ${last.height} (${last.hash}), but the nodes have another chain, up to block ${newest}`;
    throw new MinichainError({ code: 'position-gone', detail: `${detail}: start again without \`from\`` });
  }

  async #hashAt(height: number): Promise<string | undefined> {
    const { headers } = await this.#request(() =>
      this.node.headers({ from: height, limit: 1 }, { signal: this.signal }),
    );
    return headers[0] === undefined ? undefined : hash256(bytesOfHex(headers[0]));
  }

  async #has(hash: string): Promise<boolean> {
    try {
      await this.#request(() => this.node.block(hash, { signal: this.signal }));
      return true;
    } catch (error) {
      if (error instanceof MinichainError && error.code === UNKNOWN_BLOCK) return false;
      throw error;
    }
  }

  async #request<T>(request: () => Promise<T>): Promise<T> {
    const timeoutMs = this.#hasAnswered || this.isPatient ? Infinity : START_MS;
    // While a node restarts, a proxy may respond with its own error page.
    const shouldRetry = ({ code, isTransient }: MinichainError): boolean =>
      isTransient || (this.#hasAnswered && code === 'not-a-node') || (this.isPatient && code !== UNKNOWN_BLOCK);
    const answer = await retry(request, { timeoutMs, signal: this.signal, onRetry: this.onRetry }, { shouldRetry });
    this.#hasAnswered = true;
    return answer;
  }
}
