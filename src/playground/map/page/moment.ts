// What the map shows at one position of its slider.
import { spreadOf } from '../../../page/model/spread.js';
import type { BlockPath, Copy } from '../../messages/block-path.js';

export interface Moment {
  /** Since the first copy was sent. */
  readonly atMs: number;
  /** The nodes that have the block, with their hops from the miner if the records show them. */
  readonly holders: ReadonlyMap<string, number | undefined>;
  /** How long after the first node the last holder stored the block, apart from latecomers. */
  readonly reachedMs: number;
  /** The holders that have fetched the block long after it spread. */
  readonly latecomers: readonly string[];
  /** The copies on their way, with the share of the link that each has crossed. */
  readonly travelling: readonly { readonly copy: Copy; readonly share: number }[];
  readonly arrived: readonly Copy[];
}

/** A copy with only one end's record takes no time. */
const departureOf = ({ sentMs, receivedMs }: Copy): number => sentMs ?? receivedMs ?? 0;
const arrivalOf = (copy: Copy): number => Math.max(departureOf(copy), copy.receivedMs ?? 0);

/**
 * @param position from 0, before any copy has arrived, to 1, which is all that the nodes have recorded.
 * @param storedMs when each node stored the block. The times come from here, because the records may be incomplete.
 */
export function momentOf(
  { nodes, copies }: BlockPath,
  position: number,
  storedMs: ReadonlyMap<string, number>,
): Moment {
  const atMs = timeAt(copies, position);
  const isPast = (ms: number): boolean => position > 0 && ms <= atMs;
  const sent = copies.filter((copy) => isPast(departureOf(copy)));
  const arrived = sent.filter((copy) => copy.outcome !== 'unconfirmed' && isPast(arrivalOf(copy)));
  const travelling = sent
    .filter((copy) => !arrived.includes(copy))
    .map((copy) => {
      const [fromMs, toMs] = [departureOf(copy), arrivalOf(copy)];
      return { copy, share: copy.outcome === 'unconfirmed' ? 0.5 : (atMs - fromMs) / (toMs - fromMs) };
    });
  const traced = nodes.filter(({ nodeId, record, state, first }) => {
    if (state === 'mined') return true;
    // Without its time, this node would make the spread seem faster than it was.
    if (record === 'read' && !storedMs.has(nodeId)) return false;
    if (state !== 'untraced') return arrived.some((copy) => copy === first);
    return sent.some(({ from }) => from === nodeId) || arrived.some(({ to }) => to === nodeId);
  });
  // A node forgets its messages in a restart, but not its blocks.
  const holders = new Map<string, number | undefined>([
    ...(position === 1 ? [...storedMs.keys()].map((nodeId) => [nodeId, undefined] as const) : []),
    ...traced.map(({ nodeId, hops }) => [nodeId, hops] as const),
  ]);
  const spread = spreadOf(storedMs);
  return {
    atMs,
    holders,
    reachedMs: Math.max(0, ...[...holders.keys()].map((nodeId) => spread.get(nodeId) ?? 0)),
    latecomers: [...holders.keys()].filter((nodeId) => storedMs.has(nodeId) && !spread.has(nodeId)),
    travelling,
    arrived,
  };
}

/**
 * A newcomer may fetch the block minutes after all others, which would squeeze the rest into the slider's first pixel.
 * So a pause in which no copy travels takes no more of the slider than the slowest copy does.
 */
function timeAt(copies: readonly Copy[], position: number): number {
  const times = [0, ...copies.flatMap((copy) => [departureOf(copy), arrivalOf(copy)])].toSorted((a, b) => a - b);
  const slowestMs = Math.max(1, ...copies.map((copy) => arrivalOf(copy) - departureOf(copy)));
  const spans = times.slice(1).map((toMs, i) => {
    const fromMs = times[i]!;
    return { fromMs, toMs, length: Math.min(toMs - fromMs, slowestMs) };
  });
  let rest = position * spans.reduce((sum, { length }) => sum + length, 0);
  for (const { fromMs, toMs, length } of position < 1 ? spans : []) {
    if (rest < length) return fromMs + ((toMs - fromMs) * rest) / length;
    rest -= length;
  }
  return times.at(-1)!;
}
