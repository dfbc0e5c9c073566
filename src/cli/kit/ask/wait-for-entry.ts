import { MinichainError } from '../../../client/minichain-error.js';
import type { NoBlocks } from '../../../client/entries/no-blocks.js';
import type { Confirmed } from '../../../client/entries/wait-for.js';
import type { TransactionStatus } from '../../../client/answers.js';
import '../../../common/english.js';
import { whyWaiting } from '../../../common/chain-words/payment-state.js';
import { forbiddenByOwnRule, waitsInBacklog } from '../../../common/text/words.js';
import { CliError, EXIT } from '../exit.js';
import { duration, plural, printable } from '../output/format.js';
import type { Deadline } from './deadline.js';
import { asAnswer, reasonOf, toCliError, type Answer, type NodeClient } from './node-client.js';
import type { ProgressLine } from '../output/progress-line.js';

/** Mining stops after this many blocks in a row that had room, because more would not take the transaction either. */
const MAX_FRUITLESS_BLOCKS = 3;

interface EntryWait {
  readonly deadline: Deadline;
  readonly line: ProgressLine;
  /** Confirmations to wait for. The default is 1, the entry's own block. */
  readonly confirmations?: number;
  readonly final?: boolean;
  readonly mine?: boolean | undefined;
  readonly onProgress?: (status: TransactionStatus) => void;
}

/**
 * Waits until an accepted entry has the required confirmations. Reports on stderr if the node does not respond or no
 * blocks are being mined.
 * @throws CliError at the deadline.
 */
export async function waitForEntry(
  client: NodeClient,
  id: string,
  { deadline, line, confirmations = 1, final = false, mine = false, onProgress }: EntryWait,
): Promise<Answer<Confirmed>> {
  let seen = 0;
  let last: TransactionStatus | undefined;
  let isUnreachable = false;
  let shouldMine = mine;
  let noBlocks: NoBlocks | undefined;
  /** Why the blocks that were mined left it out. */
  let leftOut: string | undefined;
  const stop = new AbortController();
  const reportOutage = (error: MinichainError): void => {
    if (!isUnreachable) line.note(`minichain: ${reasonOf(error)}; still waiting`);
    isUnreachable = true;
  };
  const onNoBlocks = (report: NoBlocks): void => {
    noBlocks = report;
    if (report.missing === 0) return line.note(`minichain: ${printable(report.reason)}. Still waiting`);
    if (leftOut !== undefined)
      return line.note(`minichain: ${printable(id)} is still pending: ${leftOut}. Still waiting`);
    const now = `\`minichain mine ${report.missing}\` mines the missing blocks`;
    line.note(
      `minichain: ${printable(id)} ${stateOf(seen, confirmations)}, and no blocks are being mined: ${report.reason}. ` +
        `Still waiting; ${now}${mine ? '' : ', or use --mine next time'}`,
    );
  };
  return client.call(async (api) => {
    const request = { signal: stop.signal };
    // Earlier entries, or payments with higher fees, may fill several blocks.
    const mineUntilTaken = async (isPayment: boolean): Promise<number> => {
      for (let mined = 1, fruitless = 0; fruitless < MAX_FRUITLESS_BLOCKS; mined++) {
        const [block] = (await api.mine(1, request)).blocks;
        const status = await api.transaction(id, request);
        if (block === undefined || status.status !== 'pending') return status.confirmations;
        const { transactions } = await api.block(block.hash, request);
        const hasRivals = transactions.some(({ kind }) => (isPayment ? kind === 'payment' : kind !== 'coinbase'));
        fruitless = hasRivals ? 0 : fruitless + 1;
        leftOut = `the node mined ${plural(mined, 'block')}, but ${whyLeftOut(isPayment, hasRivals)}`;
      }
      return 0;
    };
    const mineMissing = async (): Promise<void> => {
      shouldMine = false;
      try {
        const reached = seen > 0 ? seen : await mineUntilTaken(last?.kind === 'payment');
        if (reached === 0) return;
        leftOut = undefined;
        if (reached < confirmations) await api.mine(confirmations - reached, request);
      } catch (error) {
        if (error instanceof MinichainError) line.note(`minichain: cannot mine: ${reasonOf(error)}; still waiting`);
        else if (!stop.signal.aborted) throw error;
      }
    };
    const follow = (status: TransactionStatus): void => {
      isUnreachable = false;
      last = status;
      seen = status.confirmations;
      onProgress?.(status);
      if (shouldMine && !status.isForbidden) void mineMissing();
    };
    try {
      const timeoutMs = deadline.leftMs;
      const options = { confirmations, final, timeoutMs, onProgress: follow, onRetry: reportOutage, onNoBlocks };
      return asAnswer(await api.waitFor(id, options));
    } catch (error) {
      if (!(error instanceof MinichainError) || error.code !== 'not-confirmed') throw error;
      const after = `after ${duration(deadline.totalMs)}`;
      if (error.cause instanceof MinichainError) {
        const failure = toCliError(error.cause);
        throw new CliError(`${printable(id)} was accepted; ${after}, ${failure.message}`, failure.exitCode, {
          cause: error.cause,
        });
      }
      if (final && seen > 0) {
        const reason = printable(noBlocks?.reason ?? 'its block is not final: see `minichain status`');
        throw new CliError(`${printable(id)} was accepted; ${after}, ${reason}`, EXIT.failed);
      }
      const hint = leftOut ?? hintOf(last, noBlocks, confirmations - seen);
      throw new CliError(`${printable(id)} ${stateOf(seen, confirmations)} ${after}: ${hint}`, EXIT.failed);
    } finally {
      stop.abort();
    }
  });
}

function whyLeftOut(isPayment: boolean, hasRivals: boolean): string {
  if (!hasRivals) return `this node puts no ${isPayment ? 'payments' : 'entries'} into its blocks`;
  return isPayment ? 'other payments came first, because miners go by the fee per byte' : 'others came first';
}

/** Explains a timeout. Advises `mine` only if the entry is waiting for neither the members nor the clock. */
function hintOf(last: TransactionStatus | undefined, noBlocks: NoBlocks | undefined, missing: number): string {
  if (last?.isForbidden) return forbiddenByOwnRule(last.kind);
  if (last?.backlog !== undefined) {
    return `it ${waitsInBacklog(last.backlog)}; keep the node running, and see \`minichain status\``;
  }
  if (last?.ahead !== undefined && last.ahead > 0) {
    const advice = 'see the order with `minichain mempool`, or mine more blocks with `minichain mine`';
    return `${whyWaiting(last.ahead, last.waitsFor)}; ${advice}`;
  }
  if (noBlocks?.missing === 0) return printable(noBlocks.reason);
  if (noBlocks !== undefined) return `${noBlocks.reason}; mine the missing blocks with \`minichain mine ${missing}\``;
  const hasMembers = typeof last?.final === 'boolean';
  return hasMembers
    ? 'it waits for the members; see `minichain status`'
    : 'is any node mining? see `minichain status`, or mine it with `minichain mine`';
}

function stateOf(confirmations: number, wanted: number): string {
  return confirmations > 0 ? `has ${confirmations} of ${wanted} confirmations` : 'is still pending';
}
