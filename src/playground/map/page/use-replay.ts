import { computed, signal } from '@preact/signals';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { joins } from '../../../client/lab/links.js';
import type { KnownBlock } from '../../../page/model/block-store.js';
import { blocks, nodeTips } from '../../../page/model/network.js';
import { labNodes, shapeLinks } from '../../lab/page/lab.js';
import { pathOf, type BlockPath } from '../../messages/block-path.js';
import { MessageFeed } from '../../messages/page/feed.js';
import { momentOf, type Moment } from './moment.js';

const PLAY_MS = 3_000;
/** A block stays at least this long, so that its replay ends, and so that fast mining causes no flood of requests. */
const MIN_SHOWN_MS = PLAY_MS + 1_000;
/** The first reading of a block younger than this may come before the nodes have recorded a copy. */
const RECORDED_MS = 5_000;

export interface Replay {
  readonly block: KnownBlock;
  readonly moment: Moment;
  /** From 0 to 1. */
  readonly position: number;
  /** Whether the nodes have been asked, and remember no copy of the block. */
  readonly isUnrecorded: boolean;
  /** Whether a newer block is waiting for `release`. */
  readonly isOutdated: boolean;
  /** Stops at a position, and keeps newer blocks out until `release`. */
  readonly seek: (position: number) => void;
  readonly release: () => void;
  readonly play: () => void;
}

const firstSeenMs = ({ receivedMs }: KnownBlock): number => Math.min(...receivedMs.values());

const hiddenUntilMs = signal(-Infinity);

/** The youngest of all nodes' tips, which may be on the shorter side of a split. */
const newestHash = computed(() => {
  void blocks.version.value;
  const tips = nodeTips.value.flatMap(({ tip }) => blocks.get(tip?.hash ?? '') ?? []);
  const mined = tips.filter(({ height, receivedMs }) => height > 0 && receivedMs.size > 0);
  const fresh = mined.filter((block) => firstSeenMs(block) > hiddenUntilMs.value);
  return fresh.toSorted((a, b) => firstSeenMs(a) - firstSeenMs(b)).at(-1)?.hash;
});

/** Leaves only the nodes and links on the map, until the next block is mined. */
export function hideReplay(): void {
  const newest = blocks.get(newestHash.peek() ?? '');
  if (newest !== undefined) hiddenUntilMs.value = firstSeenMs(newest);
}

/**
 * Replays how the newest block has spread. Undefined while there is only the genesis block, and after `hideReplay`.
 * @param isShown whether the nodes' records are worth reading.
 */
export function useReplay(isShown: boolean): Replay | undefined {
  const [isHeld, setHeld] = useState(false);
  const block = useBlock(isHeld);
  const hash = block?.hash;
  const feed = useMemo(
    () => (hash === undefined ? undefined : new MessageFeed({ about: hash, routine: false })),
    [hash],
  );
  useEffect(() => (isShown ? feed?.start() : undefined), [feed, isShown]);
  const logs = feed?.logs.value;
  const members = labNodes.value;
  const path = useMemo(() => {
    const ownLogs = members.map(({ nodeId }) => ({ nodeId, messages: logs?.get(nodeId)?.messages }));
    return block && pathOf(block, ownLogs);
  }, [hash, logs, members]);
  const { position, play, stopAt } = usePlayhead(logs === undefined ? undefined : hash);
  if (block === undefined || path === undefined || !fitsShape(path)) return undefined;

  return {
    block,
    moment: momentOf(path, position, block.receivedMs),
    position,
    isUnrecorded: logs !== undefined && path.copies.length === 0 && Date.now() - firstSeenMs(block) > RECORDED_MS,
    isOutdated: isHeld && newestHash.value !== hash,
    seek(to) {
      setHeld(true);
      stopAt(to);
    },
    release: () => setHeld(false),
    play() {
      setHeld(false);
      play();
    },
  };
}

/** A path over links that the lab's shape forbids belongs to an earlier shape, and would mislead. */
function fitsShape({ copies }: BlockPath): boolean {
  const allowed = shapeLinks.value;
  if (allowed === undefined) return true;
  const shaped = new Set(allowed.flat());
  return copies
    .filter(({ from, to }) => shaped.has(from) && shaped.has(to))
    .every(({ from, to }) => allowed.some((link) => joins(link, from, to)));
}

function useBlock(isHeld: boolean): KnownBlock | undefined {
  const newest = newestHash.value;
  const [shown, setShown] = useState({ hash: newest, sinceMs: -Infinity });
  void blocks.version.value;
  const block = blocks.get(shown.hash ?? '');
  // After a change of the chain, the block is gone.
  const isGone = block === undefined;
  useEffect(() => {
    if (newest === shown.hash || (isHeld && !isGone)) return undefined;
    const waitMs = isGone || newest === undefined ? 0 : Math.max(0, shown.sinceMs + MIN_SHOWN_MS - performance.now());
    const timer = setTimeout(() => setShown({ hash: newest, sinceMs: performance.now() }), waitMs);
    return () => clearTimeout(timer);
  }, [newest, shown, isHeld, isGone]);
  return block;
}

interface Playhead {
  readonly position: number;
  readonly play: () => void;
  readonly stopAt: (position: number) => void;
}

/** Plays once for each block. A reader who prefers reduced motion sees the end at once. */
function usePlayhead(hash: string | undefined): Playhead {
  const [head, setHead] = useState({ hash, position: 0 });
  const frame = useRef(0);
  const stopAt = (position: number): void => {
    cancelAnimationFrame(frame.current);
    setHead({ hash, position });
  };
  const play = (): void => {
    const startMs = performance.now();
    const advance = (): void => {
      const position = Math.min(1, (performance.now() - startMs) / PLAY_MS);
      stopAt(position);
      if (position < 1) frame.current = requestAnimationFrame(advance);
    };
    advance();
  };
  useEffect(() => {
    if (hash === undefined) return undefined;
    if (matchMedia('(prefers-reduced-motion: reduce)').matches) stopAt(1);
    else play();
    return () => cancelAnimationFrame(frame.current);
  }, [hash]);
  return { position: head.hash === hash ? head.position : 0, play, stopAt };
}
