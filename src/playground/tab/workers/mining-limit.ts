import type { Clock, Timer } from '../../../node/base/common/time/clock.js';
import type { Node } from '../../../node/node.js';

const MAX_BLOCKS = 4;
const WINDOW_MS = 1_000;

/**
 * Pauses continuous mining whenever the node has stored more than MAX_BLOCKS blocks within WINDOW_MS. At full speed, the
 * databases would fill the tab's memory within minutes. A limit on the hash rate would distort the lab's shares.
 */
export function limitContinuousMining({ chain, miner }: Pick<Node, 'chain' | 'miner'>, clock: Clock): void {
  const storedAtMs: number[] = [];
  let resume: Timer | undefined;
  chain.events.on('block', () => {
    const nowMs = clock.monotonicMs();
    storedAtMs.push(nowMs);
    if (storedAtMs.length <= MAX_BLOCKS) return;
    const waitMs = storedAtMs.shift()! + WINDOW_MS - nowMs;
    if (waitMs <= 0 || !miner.settings.autoMine || miner.settings.mineEmptyBlocks !== 'always') return;
    miner.setPaused('limit', true);
    resume?.cancel();
    resume = clock.after(waitMs, () => miner.setPaused('limit', false));
  });
}
