import type { MinedBlocks } from '../answers.js';
import { randomId } from '../bytes.js';
import type { RequestOptions } from '../http/http.js';
import { MinichainError } from '../minichain-error.js';
import { pause, retryDelay, sharedLimit } from '../http/retry.js';
import type { BodyOf } from '../routes.js';

/**
 * How long the node may hold one request. This is shorter than the idle timeouts of proxies (30 to 60 s), Safari (60 s)
 * and Node's fetch (300 s).
 */
const WAIT_MS = 20_000;
const MIN_WAIT_MS = 100;
/**
 * Number of consecutive failures that are retried. Until a node has accepted a request, only one failure is retried.
 */
const MAX_FAILURES = 5;
/** With `onMined`, the blocks that are found within this time may be reported together. */
const REPORT_EVERY_MS = 200;
/** Blocks count as quick if they take less time than this on average. */
const QUICK_BLOCK_MS = 50;

/** The most blocks that a node mines for one request. */
export const MAX_MINED_BLOCKS = 1_000;

export interface MineProgress {
  /** Called, and awaited, with each new block. Blocks that are found in quick succession are passed together. */
  readonly onMined?: ((mined: MinedBlocks) => void | Promise<void>) | undefined;
}

type Post = (body: BodyOf<'POST /mine'>, options: RequestOptions) => Promise<MinedBlocks>;

/**
 * Mines blocks through a series of time-limited requests. Each request has an id, so repeating it after a lost response
 * mines no extra blocks.
 * @throws MinichainError, whose `problem.blocks` lists any blocks that were mined before the failure.
 */
export async function mineBlocks(
  post: Post,
  blocks: number,
  { signal, timeoutMs = Infinity, onMined }: RequestOptions & MineProgress = {},
): Promise<MinedBlocks> {
  const endMs = performance.now() + timeoutMs;
  const request = sharedLimit({ signal, timeoutMs });
  const mined: MinedBlocks['blocks'] = [];
  let waitMs = WAIT_MS;
  let requestId = randomId();
  let hasBegun = false;
  let failures = 0;
  let isQuick = false;
  const add = async (answer: MinedBlocks): Promise<void> => {
    mined.push(...answer.blocks);
    if (answer.blocks.length > 0) await onMined?.(answer);
  };
  // The node responds only at the end of a request. To report progress, slow blocks are therefore requested one by one,
  // and quick ones with a short wait. Slow blocks get no short wait, because its end cancels the search.
  const nextRequest = (): { blocks: number; waitMs: number } => {
    const missing = blocks - mined.length;
    if (onMined === undefined) return { blocks: missing, waitMs };
    return isQuick ? { blocks: missing, waitMs: Math.min(waitMs, REPORT_EVERY_MS) } : { blocks: 1, waitMs };
  };
  // An error response does not list the blocks that a group had by then. A repeat that asks for only one of them does.
  const failure = async (cause: MinichainError): Promise<MinichainError> => {
    const isRefusedGroup = isQuick && cause.status !== undefined && !isCut(cause);
    const repeat = (): Promise<MinedBlocks> => post({ blocks: 1, waitMs: 1, requestId }, request());
    const answer = isRefusedGroup ? await repeat().catch(() => undefined) : undefined;
    if (answer !== undefined) await add(answer);
    return withBlocks(cause, mined);
  };
  for (;;) {
    const startMs = performance.now();
    const asked = nextRequest();
    let answer: MinedBlocks;
    try {
      answer = await post({ ...asked, requestId }, request());
    } catch (error) {
      if (!(error instanceof MinichainError)) throw error;
      const lastedMs = performance.now() - startMs;
      const wasCut = isCut(error);
      hasBegun ||= wasCut && lastedMs >= MIN_WAIT_MS;
      const shouldRetry = wasCut || (hasBegun && error.isTransient && error.code !== 'timeout');
      if (!shouldRetry || ++failures > (hasBegun ? MAX_FAILURES : 1)) throw await failure(error);
      if (wasCut && lastedMs >= MIN_WAIT_MS) waitMs = Math.max(MIN_WAIT_MS, Math.min(waitMs, Math.floor(lastedMs / 2)));
      const delayMs = retryDelay(error, failures);
      if (performance.now() + delayMs >= endMs) throw await failure(error);
      await pause(delayMs, signal);
      continue;
    }
    const lastedMs = performance.now() - startMs;
    await add(answer);
    // If the node responds with too few blocks long before `waitMs` is over, it has stopped mining. Another request
    // would not yield more blocks.
    const isOver = answer.blocks.length < asked.blocks && lastedMs < asked.waitMs / 2;
    if (mined.length >= blocks || isOver) return { blocks: mined };
    isQuick = onMined !== undefined && lastedMs < answer.blocks.length * QUICK_BLOCK_MS;
    requestId = randomId();
    hasBegun = true;
    failures = 0;
  }
}

/** Reports whether fetch or a proxy ended the request, as opposed to a node refusing it. */
function isCut({ status, code }: MinichainError): boolean {
  return code === 'unreachable' || status === 502 || status === 504;
}

function withBlocks(error: MinichainError, blocks: MinedBlocks['blocks']): MinichainError {
  if (blocks.length === 0) return error;
  const { code, detail, status, retryAfterMs, problem } = error;
  return new MinichainError({ code, detail, status, retryAfterMs, problem: { ...problem, blocks }, cause: error });
}
