import { computed, effect, untracked } from '@preact/signals';
import { blocks, nodeTips } from '../model/network.js';
import { nodeRules } from '../model/own-rules.js';
import { featuredReorg } from '../model/reorgs.js';
import { replayed } from '../model/replay.js';
import { loadDownTo, loadedFrom } from '../model/tree-window.js';
import { drawn, extent } from './camera.js';
import { columnAt, tree } from './scene.js';

/** Older blocks are fetched this many columns before they come into view. */
const AHEAD_COLUMNS = 20;

const isEndInView = computed(() => {
  // The camera learns the size of a new tree a moment later.
  if (replayed.value !== undefined || extent.value.width !== tree.value.width) return false;
  return drawn.value.from - AHEAD_COLUMNS <= (columnAt(tree.value, loadedFrom.value) ?? -Infinity);
});

/** Where two branches part decides what the page says about them, and a gap would look like a side branch. */
const hasGap = computed(() => {
  void blocks.version.value;
  return !blocks.isJoined(nodeTips.value.flatMap(({ tip }) => tip?.hash ?? []));
});

/** The lowest height that the page refers to, wherever the viewport is. */
const mentionedHeight = computed(() => {
  const refused = nodeRules.value.flatMap(({ breaches }) => breaches.map(({ height }) => height - 1));
  const reorgs = [featuredReorg.value, replayed.value?.record].flatMap((record) => record?.fork.height ?? []);
  return Math.min(...refused, ...reorgs);
});

/**
 * Fetches the blocks that the nodes have left out of their first responses, once the tree needs them.
 * @returns a function that stops this.
 */
export function watchOlderBlocks(): () => void {
  return effect(() => {
    if (loadedFrom.value === 0) return;
    const next = isEndInView.value || hasGap.value ? loadedFrom.value - 1 : Infinity;
    const height = Math.max(0, Math.min(next, mentionedHeight.value));
    untracked(() => void loadDownTo(height));
  });
}
