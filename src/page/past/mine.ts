import type { Block } from '../../consensus/block.js';
import type { Consensus } from '../browser/load-consensus.js';
import { t } from '../model/format.js';
import type { MineReport, MineRequest } from './mine-worker.js';
// oxlint-disable-next-line import/default -- Vite generates the export.
import MineWorker from './mine-worker.ts?worker';
import { withHeader } from './rewrite.js';

/**
 * Mines the block again: searches in a web worker for a nonce that gives it a valid proof of work.
 * @param onTried called with the number of hashes tried so far.
 */
export function mineAgain(
  rules: Consensus,
  block: Block,
  onTried: (hashes: number) => void,
  signal: AbortSignal,
): Promise<Block> {
  const worker = new MineWorker();
  const { promise, resolve, reject } = Promise.withResolvers<Block>();
  const giveUp = (): void => reject(new Error('given up'));
  signal.addEventListener('abort', giveUp);
  worker.addEventListener('error', () => reject(new Error(t('past.noWorker'))));
  worker.addEventListener('message', ({ data }: MessageEvent<MineReport>) => {
    if (data.kind === 'tried') onTried(data.hashes);
    else resolve(withHeader(rules, block, { nonce: data.nonce }));
  });
  const request: MineRequest = { header: new Uint8Array(rules.encodeHeader(block.header)), bits: block.header.bits };
  worker.postMessage(request, []);
  return promise.finally(() => {
    signal.removeEventListener('abort', giveUp);
    worker.terminate();
  });
}
