import { computed, effect, signal, untracked, type ReadonlySignal } from '@preact/signals';
import { forkHeight } from '../../common/chain-words/network-sentence.js';
import { chainChanges } from '../model/changes.js';
import { t } from '../model/format.js';
import { fullSummary, summary } from '../model/headline.js';
import { badgeOf } from '../model/letters.js';
import { blocks, finalBlock, home, nodes, nodeTips } from '../model/network.js';
import { news } from '../model/news.js';
import { nodeRules } from '../model/own-rules.js';
import { featuredRejection, rejections } from '../model/rejections.js';
import { featuredReorg } from '../model/reorgs.js';
import { replayed, treeThen, workOf } from '../model/replay.js';
import { route } from '../model/route.js';
import { topTip } from '../model/top-tip.js';
import { drawn, followTip, isFollowing, isNarrow, reveal, setExtent, shiftBy } from './camera.js';
import { crop, layout } from './layout.js';
import type { Box, Chip, Layout, Rejection, TreeBlock, TreeView } from '../model/tree-block.js';

const ownUnfolded = signal<ReadonlySet<number>>(new Set());
/** Heights of the blocks that the user has revealed by opening a capsule (a box of folded blocks). */
export const unfolded: ReadonlySignal<ReadonlySet<number>> = ownUnfolded;

export function unfold(heights: ReadonlySet<number>): void {
  ownUnfolded.value = heights;
}

/** The height or hash in the address of a block's page. */
export const selectedId = computed(() => (route.value.name === 'block' ? route.value.id : undefined));

export function heightOf(id: string): number | undefined {
  return /^\d{1,15}$/.test(id) ? Number(id) : undefined;
}

const top = computed(() => {
  void blocks.version.value;
  return topTip(nodeTips.value, blocks);
});

export const selectedHash = computed(() => {
  const height = heightOf(selectedId.value ?? '');
  if (height === undefined) return selectedId.value;
  void blocks.version.value;
  for (const block of blocks.chainFrom(home.value?.tip?.hash ?? '')) if (block.height === height) return block.hash;
  return undefined;
});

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
  const tip = past?.top ?? top.value;
  const selected = selectedHash.value;
  const all: TreeView = { tip, activeTip: past?.hash, chips, ghosts, selected, isTight: isNarrow.value };
  return JSON.stringify(all);
});

/** The unfolded heights, including those of refused blocks and of a reorganisation that is being replayed. */
const opened = computed(() => {
  const { record } = replayed.value ?? {};
  const refused = nodeRules.value.flatMap(({ breaches }) => breaches.map(({ height }) => height));
  const heights = new Set([...unfolded.value, ...refused]);
  if (record === undefined) return heights;
  const last = Math.max(record.tip.height, record.previous.height);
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
  if (record !== undefined) return layout(treeThen(record), view.value);
  const placed = rejections.value.filter(isDrawn);
  return layout([...blocks.all(), ...placed.map(rejectedBlock)], view.value);
});

/** A block that came too early may have been accepted since. */
function isDrawn({ hash, parent, code }: Rejection): boolean {
  const isAccepted = code === 'time-too-new' && blocks.parentOf(hash) !== undefined;
  return blocks.parentOf(parent) !== undefined && !isAccepted;
}

function rejectedBlock(rejection: Rejection): TreeBlock {
  const { hash, parent, height, sender } = rejection;
  return { hash: `refused ${hash}`, parent, height, miner: sender, entries: 0, rejection };
}

/** What the tree says about each branch of a split, by the hash of its tip. */
export const branchNotes = computed(() => {
  const branches = replayed.value === undefined ? (fullSummary.value.branches ?? []) : [];
  const leads = (hash: string): boolean =>
    finalBlock.value === undefined &&
    branches.every((other) => other.hash === hash || workOf(hash) > workOf(other.hash));
  const plain = isNarrow.value ? 'tree.blocks' : 'tree.sinceFork';
  // A node that refuses the next block has no branch of its own yet.
  return new Map(
    branches
      .filter(({ length }) => length > 0)
      .map(({ hash, length }) => [hash, t(leads(hash) ? 'tree.moreWork' : plain, { n: length })]),
  );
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

/** The viewport keeps a reorganisation in view until the chain has grown by more blocks than this. */
const MAX_BLOCKS_SINCE_REORG = 2;

/**
 * The height that the viewport should keep visible. It is that of the fork that the page is describing or, if there is
 * none, of the last block common to all tips. Infinity if neither is known.
 */
const focusHeight = computed(() => {
  void blocks.version.value;
  const blocksSince = (home.value?.tip?.height ?? 0) - (featuredReorg.value?.tip.height ?? 0);
  const isFeatured = news.value === 'reorg' && summary.value.mood !== 'split' && blocksSince <= MAX_BLOCKS_SINCE_REORG;
  const record = replayed.value?.record ?? (isFeatured ? featuredReorg.value : undefined);
  if (record !== undefined) return record.fork.height;
  const tips = nodeTips.value.flatMap(({ isDown, tip }) => (isDown || tip === undefined ? [] : [tip]));
  const common = tips.length === 0 ? undefined : forkHeight(tips, { parentOf: (hash) => blocks.parentOf(hash) });
  return common ?? Infinity;
});

/** The column of the block that a replay, the address or the news line is about. */
const shownColumn = computed(() => {
  const rejection = news.value === 'rejection' ? featuredRejection.value : undefined;
  const shown = replayed.value?.hash ?? selectedHash.value ?? (rejection && rejectedBlock(rejection).hash);
  return tree.value.boxes.find(({ key }) => key === shown)?.x;
});

/** The viewport makes room for the lanes that are in use within this many columns of its subject. */
const NEAR_COLUMNS = 11;

/**
 * Keeps the camera up to date with the size of the tree and the part that should be visible.
 * @returns a function that stops the updates.
 */
export function watchExtent(): () => void {
  let before = tree.peek();
  /** The columns that older blocks have added. They move the selected block, which is no reason to go back to it. */
  let addedColumns = 0;
  let revealed = '';
  const stops = [
    effect(() => {
      const { boxes, width } = tree.value;
      if (lowestHeight(tree.value) < lowestHeight(before)) {
        addedColumns += width - before.width;
        shiftBy(width - before.width);
      }
      before = tree.value;
      const at = shownColumn.value;
      const from = columnAt(tree.value, focusHeight.value) ?? width;
      const near = boxes.filter(({ x }) => x >= from || Math.abs(x - (at ?? width)) <= NEAR_COLUMNS);
      const blockLanes = lanesOf(near.filter(({ kind }) => kind !== 'ghost'));
      setExtent({ width, from, lanes: lanesOf(near), blockLanes, at });
    }),
    effect(() => {
      const at = selectedHash.value === undefined ? undefined : shownColumn.value;
      const place = at === undefined ? '' : `${selectedHash.value} ${Math.round(at - addedColumns)}`;
      if (at !== undefined && place !== revealed && !isFollowing.peek()) untracked(() => reveal(at));
      revealed = place;
    }),
    effect(() => {
      void chainChanges.value;
      ownUnfolded.value = new Set();
      followTip();
    }),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}

function lanesOf(boxes: readonly Box[]): number {
  return boxes.reduce((max, { lane }) => Math.max(max, lane), 0) + 1;
}

/** Returns the first column that reaches this height. */
export function columnAt({ boxes }: Layout, height: number): number | undefined {
  return boxes.find((box) => lastHeight(box) >= height)?.x;
}

function lowestHeight({ boxes: [first] }: Layout): number {
  return first === undefined ? 0 : first.kind === 'capsule' ? first.from : lastHeight(first);
}

function lastHeight(box: Box): number {
  return box.kind === 'capsule' ? box.to : box.kind === 'ghost' ? box.height : box.block.height;
}
