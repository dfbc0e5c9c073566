import { computed, effect, signal } from '@preact/signals';
import { forkHeight } from '../../common/network-sentence.js';
import { badgeOf } from '../model/letters.js';
import { blocks, finalBlock, home, nodes, nodeTips, summary } from '../model/network.js';
import { news } from '../model/news.js';
import { featuredReorg } from '../model/reorgs.js';
import { replayed, treeThen } from '../model/replay.js';
import { route } from '../model/route.js';
import { drawn, extent, isNarrow } from './camera.js';
import { crop, layout } from './layout.js';
import type { Box, Chip, Layout, TreeView } from './tree-block.js';

/** Heights of the blocks that the user has revealed by opening a capsule (a box of folded blocks). */
export const unfolded = signal<ReadonlySet<number>>(new Set());

/**
 * The layout's inputs other than the blocks, serialised to a string so that they are compared by value. Otherwise the
 * layout would be recomputed every second, whenever an unrelated number in a node's status changes.
 */
const viewText = computed(() => {
  const past = replayed.value;
  const chips: Chip[] = nodeTips.value.flatMap(({ nodeId, tip }) => {
    const then = past?.record.nodeIds.includes(nodeId) ? past.hash : past?.record.tip.hash;
    const hash = then ?? tip?.hash;
    return hash === undefined ? [] : [{ nodeId, hash }];
  });
  chips.sort((a, b) => badgeOf(a.nodeId).letter.localeCompare(badgeOf(b.nodeId).letter));
  const ghosts = nodes.value.flatMap(({ nodeId, searchingOn }) =>
    searchingOn === undefined || past !== undefined ? [] : [{ nodeId, parent: searchingOn }],
  );
  const tip = past?.top ?? home.value?.tip?.hash ?? '';
  const selected = route.value.name === 'block' ? route.value.id : undefined;
  const all: TreeView = { tip, activeTip: past?.hash, chips, ghosts, selected, isTight: isNarrow.value };
  return JSON.stringify(all);
});

/** The unfolded heights, including all heights of a reorganisation that is being replayed. */
const opened = computed(() => {
  const { record } = replayed.value ?? {};
  if (record === undefined) return unfolded.value;
  const last = Math.max(record.tip.height, record.previous.height);
  const heights = new Set(unfolded.value);
  for (let { height } = record.fork; height <= last; height++) heights.add(height);
  return heights;
});

const view = computed<TreeView>(() => ({ ...(JSON.parse(viewText.value) as TreeView), unfolded: opened.value }));

/**
 * The layout of the whole tree. It is recomputed when the blocks change, or when a node moves to another tip or mines
 * on another block.
 */
export const tree = computed(() => {
  void blocks.version.value;
  const { record } = replayed.value ?? {};
  return layout(record === undefined ? blocks.all() : treeThen(record), view.value);
});

/** The right edge of the home node's final blocks, in columns. Undefined if there is no final block to show. */
export const finalEnd = computed(() => {
  const height = replayed.value === undefined ? finalBlock.value?.height : undefined;
  const box = tree.value.boxes.find((each) => each.lane === 0 && lastHeight(each) >= (height ?? Infinity));
  if (height === undefined || box === undefined) return undefined;
  const part = box.kind === 'capsule' ? (height - box.from + 1) / box.count : 1;
  return box.x + box.width * part;
});

export const scene = computed(() => crop(tree.value, drawn.value));

/**
 * The height that the viewport should keep visible. It is that of the fork that the page is describing or, if there is
 * none, of the last block common to all tips. Infinity if neither is known.
 */
const focusHeight = computed(() => {
  void blocks.version.value;
  const isFeatured = news.value === 'reorg' && summary.value.mood !== 'split';
  const record = replayed.value?.record ?? (isFeatured ? featuredReorg.value : undefined);
  if (record !== undefined) return record.fork.height;
  const tips = nodeTips.value.flatMap(({ isDown, tip }) => (isDown || tip === undefined ? [] : [tip]));
  const common = tips.length === 0 ? undefined : forkHeight(tips, { parentOf: (hash) => blocks.parentOf(hash) });
  return common ?? Infinity;
});

/** Number of columns that fit in most viewports. */
const USUAL_COLUMNS = 11;

/**
 * Keeps the camera's `extent` up to date with the size of the tree and the part that should be visible.
 * @returns a function that stops the updates.
 */
export function watchExtent(): () => void {
  return effect(() => {
    const { boxes, width } = tree.value;
    const at = boxes.find(({ key }) => key === replayed.value?.hash)?.x;
    const from = columnAt(tree.value, focusHeight.value) ?? width;
    const near = boxes.filter((box) => box.x >= Math.min(from, width - USUAL_COLUMNS));
    const lanes = near.reduce((max, { lane }) => Math.max(max, lane), 0) + 1;
    const before = extent.peek();
    const after = { width, from, lanes, at };
    if (JSON.stringify(before) !== JSON.stringify(after)) extent.value = after;
  });
}

/** Returns the first column that reaches this height. */
function columnAt({ boxes }: Layout, height: number): number | undefined {
  return boxes.find((box) => lastHeight(box) >= height)?.x;
}

function lastHeight(box: Box): number {
  return box.kind === 'capsule' ? box.to : box.kind === 'ghost' ? box.height : box.block.height;
}
