import { batch, computed, effect, untracked } from '@preact/signals';
import { chainChanges } from '../model/changes.js';
import { blocks, homeUrl, home } from '../model/network.js';
import { rejections } from '../model/rejections.js';
import { request } from '../model/rest.js';
import { loadDownTo } from '../model/tree-window.js';
import type { ForkBlock } from '../model/wire.js';
import { heightOf, selectedId, unfold, unfolded } from './scene.js';
import type { CapsuleBox } from '../model/tree-block.js';

/** Opening a box of folded blocks reveals at most this many of them, the newest ones. */
const MAX_SHOWN = 60;
/** GET /forks summarises no range of this many heights, and leaves out the entries that GET /chain would send. */
const PAGE = 5;

/** Opens a capsule (a box of folded blocks), fetching any of its blocks that are not yet known. */
export async function openCapsule({ from, to }: CapsuleBox): Promise<void> {
  const first = Math.max(from, to - MAX_SHOWN + 1);
  const heights = new Set(unfolded.value);
  for (let height = first; height <= to; height++) heights.add(height);
  await openHeights(first, to);
  unfold(heights);
}

/** Fetches the home node's blocks at these heights, unless the page knows each of them individually. */
async function openHeights(from: number, to: number): Promise<void> {
  await loadDownTo(from);
  const { nodeId = '', tip } = home.peek() ?? {};
  if (tip === undefined) return;
  const last = Math.min(to, tip.height);
  const known = [...blocks.chainFrom(tip.hash)].filter(({ height, run }) => !run && height >= from && height <= last);
  if (known.length > last - from) return;
  const starts = Array.from({ length: Math.ceil((last - from + 1) / PAGE) }, (_, page) => from + page * PAGE);
  const found: ForkBlock[] = [];
  for (const start of starts) {
    const forks = await request(homeUrl(), 'GET /forks', {
      query: { from: start, to: Math.min(last, start + PAGE - 1) },
    });
    found.push(...forks.blocks);
  }
  const { active = [], side = [] } = Object.groupBy(found, ({ status }) => status);
  batch(() => {
    blocks.open(home.peek()?.tip?.hash ?? '', active, nodeId);
    for (const block of side) blocks.add(block, nodeId);
  });
}

/**
 * Fetches the surroundings of the selected block and of rejected blocks, if the page knows them only as part of a run.
 * @returns a function that stops this.
 */
export function watchFolded(): () => void {
  const isLive = computed(() => home.value?.link === 'live');
  return effect(() => {
    void chainChanges.value;
    if (!isLive.value) return;
    const ids = [selectedId.value, ...rejections.value.map(({ height }) => String(height))];
    // After a failure the block stays folded, and the block page reports the reason.
    for (const id of ids) if (id !== undefined) untracked(() => void openAround(id).catch(() => undefined));
  });
}

/** @param id a height or a hash. */
async function openAround(id: string): Promise<void> {
  const known = heightOf(id) ?? blocks.get(id)?.height;
  const height = known ?? (await request(homeUrl(), 'GET /blocks/:id', { params: { id }, query: { limit: 1 } })).index;
  await openHeights(Math.max(0, height - 2), height + 2);
}
