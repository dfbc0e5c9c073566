import { CAN_NODES_MINE_UNSEEN } from '../../../page/model/capabilities.js';

/** A time in which the nodes did not mine, in milliseconds since the epoch. It ends at Infinity while it lasts. */
export interface Rest {
  readonly fromMs: number;
  toMs: number;
}

/** Returns a list that gains a rest whenever a hidden tab stops the mining, until `ended` is aborted. */
export function watchRests(ended: AbortSignal): readonly Rest[] {
  const rests: Rest[] = [];
  if (CAN_NODES_MINE_UNSEEN) return rests;
  const note = (): void => {
    const last = rests.at(-1);
    if (last?.toMs === Infinity) last.toMs = Date.now();
    if (document.hidden) rests.push({ fromMs: Date.now(), toMs: Infinity });
  };
  note();
  document.addEventListener('visibilitychange', note, { signal: ended });
  return rests;
}

/** Returns how long the nodes have mined between two moments. */
export function miningMs(fromMs: number, toMs: number, rests: readonly Rest[]): number {
  const overlapOf = (rest: Rest): number => Math.max(0, Math.min(toMs, rest.toMs) - Math.max(fromMs, rest.fromMs));
  return rests.reduce((ms, rest) => ms - overlapOf(rest), toMs - fromMs);
}
