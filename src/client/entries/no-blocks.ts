import { SETTLED } from '../../consensus/params.js';
import type { Status } from '../answers.js';
import type { RequestOptions } from '../http/http.js';

/** Time without a new block after which the node is asked for the reason. It is asked again every ASK_AGAIN_MS. */
const QUIET_MS = 2_000;
const ASK_AGAIN_MS = 10_000;
const REQUEST_MS = 1_000;

/**
 * Explains a stalled wait: no new block arrives to add confirmations, or the members are not voting to make the entry
 * final.
 */
export interface NoBlocks {
  /** Number of confirmations that the entry has. */
  readonly confirmations: number;
  /**
   * Number of blocks that are still needed to reach the required confirmations, or 0 if mining would not help,
   * because the entry is waiting for the members or for the node's clock, or breaks the node's own rule.
   */
  readonly missing: number;
  /** A human-readable explanation. */
  readonly reason: string;
}

export interface Stall {
  readonly reason: string;
  /** What would end the stall: blocks that anybody can mine, the members, a later time, or another rule. */
  readonly needs: 'blocks' | 'members' | 'clock' | 'rule';
}

/** Detects that no new block arrives, and asks the node why. */
export class NoBlocksWatch {
  readonly #reported = new Set<string>();
  #state = '';
  #askAtMs = 0;
  #stall: Stall | undefined;

  constructor(
    private readonly node: { status(options: RequestOptions): Promise<Status> },
    private readonly leftMs: () => number = () => Infinity,
  ) {}

  /**
   * Must be called after each poll of the chain. If the wait has stalled, resolves with the reason. Each distinct
   * reason is returned only once, and all other calls resolve with undefined.
   * @param confirmations the confirmations of the waiting entry.
   * @param height the height of the tip, if known.
   * @param final whether the entry needs the members' votes once it is in a block.
   */
  async poll(
    confirmations: number,
    signal: AbortSignal | undefined,
    { height = 0, final = false } = {},
  ): Promise<Stall | undefined> {
    const needsVotes = final && confirmations > 0;
    const state = needsVotes ? 'votes' : `${confirmations} ${height}`;
    const nowMs = performance.now();
    if (state !== this.#state) {
      this.#state = state;
      this.#askAtMs = nowMs + QUIET_MS;
      this.#stall = undefined;
      return undefined;
    }
    // This reason was fetched by the previous call. It was held back because a block might have arrived during that
    // status request. The chain has not changed since, so the reason can now be reported.
    const stall = this.unlessReported(this.#stall);
    this.#stall = undefined;
    if (stall !== undefined) return stall;
    if (nowMs < this.#askAtMs) return undefined;
    this.#askAtMs = nowMs + ASK_AGAIN_MS;
    try {
      const status = await this.node.status({ signal, timeoutMs: Math.min(REQUEST_MS, this.leftMs()) });
      this.#stall = stallOf(status, confirmations, needsVotes);
    } catch {
      // The caller's own requests will report a node that does not respond.
    }
    return undefined;
  }

  unlessReported(stall: Stall | undefined): Stall | undefined {
    if (stall === undefined || this.#reported.has(stall.reason)) return undefined;
    this.#reported.add(stall.reason);
    return stall;
  }
}

export function stallOf(status: Status, confirmations: number, needsVotes: boolean): Stall | undefined {
  const because = (reason: string | undefined, needs: Stall['needs']): Stall | undefined =>
    reason === undefined ? undefined : { reason, needs };
  if (needsVotes) return because(whyNotFinal(status), 'members');
  if (status.chainAhead !== undefined) return because(status.chainAhead.text, 'clock');
  if (isLeftToProposer(status, confirmations)) return because(whyLogStopped(status), 'members');
  return because(whyNoBlocks(status, confirmations), 'blocks');
}

/**
 * With members, the proposer mines the pending entries, so it means nothing that this node is idle. Mining a backlog by
 * hand would also break the order of its entries.
 */
function isLeftToProposer({ final, mempool, mining }: Status, confirmations: number): boolean {
  if (!final) return false;
  const { transactions, backlog } = mempool;
  return backlog > 0 || (mining.auto && (confirmations === 0 || transactions > 0));
}

/** Returns undefined while entries become final, however slowly. */
function whyLogStopped({ health, members }: Status): string | undefined {
  if (health === undefined || ['healthy', 'degraded', 'starting'].includes(health.state)) return undefined;
  // `health.text` contains durations, so it would be reported as a new reason each time.
  return `the state of the log is "${health.state}" (${members})`;
}

function whyNotFinal({ final, height, members }: Status): string | undefined {
  return final?.height === height ? undefined : members;
}

/** Explains why the node mines no block, or returns undefined if it is mining or about to. */
export function whyNoBlocks(
  { mining, sync }: Pick<Status, 'mining' | 'sync'>,
  confirmations: number,
): string | undefined {
  const { active, auto, emptyBlocks, settles } = mining;
  if (active) return undefined;
  if (!auto) return 'this node mines only on request';
  if (emptyBlocks === 'always') return undefined;
  if (confirmations === 0) {
    return sync.state === 'idle'
      ? 'this node cannot mine at present, and its log says why'
      : 'this node is still downloading blocks from its peers';
  }
  if (emptyBlocks !== 'until_settled') return 'nodes stop mining when no entry is pending';
  if (confirmations >= SETTLED) return `nodes stop mining when the newest entry has ${SETTLED} confirmations`;
  return settles ? undefined : 'this node is connected to too few of its bootstrap nodes to settle entries';
}
