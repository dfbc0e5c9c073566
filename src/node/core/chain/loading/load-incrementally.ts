import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Logger } from '../../../base/common/logging/logger.js';
import { count, percent } from '../../../../common/text/words.js';
import type { ConsensusParams } from '../../../../consensus/params.js';
import type { Database } from '../../../base/storage/database.js';
import { translatingCorruption, translatingDiskErrors } from '../../../base/storage/storage-errors.js';
import type { TreeSizes } from '../tree/tree-sizes.js';
import { chainLoading, type LoadProgress, type StoredChain } from './load-chain.js';

export const STORED_CHAIN = Symbol('StoredChain');

/**
 * Receives a progress message several times per second while a long chain loads. The last call always passes
 * `undefined`. If that call returns a promise, start-up waits for it.
 */
export type LoadingReport = (text: string | undefined) => unknown;

const SLICE_MS = 100;
/** A load that finishes within this time logs nothing. */
const QUIET_MS = 2_000;
const LOG_EVERY_MS = 10_000;

/** Like loadChain(), but yields to the event loop regularly so that the progress reports can be written. */
export async function loadChainIncrementally(
  database: Database,
  params: ConsensusParams,
  nowMs: number,
  report: LoadingReport,
  sizes?: TreeSizes,
): Promise<StoredChain> {
  const file = database.name;
  const loading = chainLoading(database, params, nowMs, sizes);
  try {
    for (let endMs = performance.now() + SLICE_MS; ;) {
      const { done, value } = translatingDiskErrors(file, () => translatingCorruption(file, () => loading.next()));
      if (done === true) return value;
      if (performance.now() < endMs) continue;
      report(describe(value));
      await nextTurn();
      endMs = performance.now() + SLICE_MS;
    }
  } finally {
    await report(undefined);
  }
}

/**
 * Wraps `report` so that, once `signal` is aborted, the next progress report throws and stops the load. The first
 * start on a long chain can take a minute, and stopping it early loses no data.
 */
export function untilAborted(signal: AbortSignal, report: LoadingReport): LoadingReport {
  return (text) => {
    if (text !== undefined) signal.throwIfAborted();
    return report(text);
  };
}

export function loadingLog(log: Logger): LoadingReport {
  let nextMs = performance.now() + QUIET_MS;
  return (text) => {
    if (text === undefined || performance.now() < nextMs) return;
    nextMs = performance.now() + LOG_EVERY_MS;
    log.info(text);
  };
}

/** Formats progress, for example "Loading the chain: headers 45 %, 135,000 of 300,000 blocks". */
function describe({ part, done, total }: LoadProgress): string {
  return `Loading the chain: ${part} ${percent(done / total)}, ${count(done)} of ${count(total)} blocks`;
}
