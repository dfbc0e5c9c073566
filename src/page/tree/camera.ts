import { computed, signal, type ReadonlySignal } from '@preact/signals';
import { nodeRules } from '../model/own-rules.js';
import { isPresenting } from '../model/route.js';

const ownViewport = signal({ width: 1200, height: 300 });
/** Size of the tree's viewport, in pixels. */
export const viewport: ReadonlySignal<{ width: number; height: number }> = ownViewport;

export function resize(width: number, height: number): void {
  ownViewport.value = { width, height };
}

/** Viewports narrower than this many pixels use small blocks, so that a fork fits on a phone. */
const NARROW = 620;
export const isNarrow = computed(() => viewport.value.width < NARROW);

/** A card shows a block's text and hashes. A box shows little more than its height. */
export type Form = 'cards' | 'boxes';

/** Sizes in pixels at zoom 1. */
interface Grid {
  /** Distance between columns, and between lanes (the rows of the tree). */
  readonly column: number;
  readonly lane: number;
  /** Size of a block. */
  readonly box: number;
  readonly height: number;
  /** Space above the top row of blocks for the chips, the markers that show each node's tip. */
  readonly top: number;
}

const CARD_ROWS = { lane: 128, height: 90, top: 55 };
const BOX_ROWS = { lane: 88, height: 48, top: 66 };

function gridOf(shown: Form): Grid {
  if (shown === 'cards')
    return { ...CARD_ROWS, ...(isNarrow.value ? { column: 146, box: 126 } : { column: 196, box: 166 }) };
  return { ...BOX_ROWS, ...(isNarrow.value ? { column: 62, box: 46 } : { column: 100, box: 76 }) };
}

const suitedForm = signal<Form>('cards');
/** The form that suits the chain, and the one that the user has chosen instead. */
export const ownForm: ReadonlySignal<Form> = suitedForm;
const chosenForm = signal<Form | undefined>(undefined);
export const form = computed(() => chosenForm.value ?? ownForm.value);
export const grid = computed(() => gridOf(form.value));

export function setOwnForm(suited: Form): void {
  suitedForm.value = suited;
}

/** Room for the note below a block that some nodes refuse. */
const BREACH_NOTE = 10;
/** Bottom margin, at any zoom. In a narrow viewport the buttons are below the tree instead of beside it. */
const bottom = computed(() => (isNarrow.value ? 54 : 12) + (nodeRules.value.length > 0 ? BREACH_NOTE : 0));
const ZOOM = { min: 0.4, max: 3 } as const;
/** In projector mode, blocks are as large as possible while this many columns are visible. */
const PRESENTED_COLUMNS = { cards: 4, boxes: 7 } as const;
/** Lowest automatic zoom. Text is not legible below it. */
const MIN_LEGIBLE_ZOOM = { cards: 0.76, boxes: 0.72 } as const;
/** The automatic zoom ignores a fork that is more than this many columns from the tip. */
const MAX_FRAMED_COLUMNS = 24;
/** Horizontal margins in pixels. The right margin leaves space for the buttons and for the notes on the branches. */
const margin = computed(() => (isNarrow.value ? { left: 12, right: 12 } : { left: 20, right: 138 }));

interface Extent {
  /** Width of the whole tree, in columns. */
  readonly width: number;
  /** The first column that should be visible. */
  readonly from: number;
  /** Number of lanes (rows) in use from column `from` onwards. */
  readonly lanes: number;
  /** Like `lanes`, but without the blocks that are still being mined, whose lanes come and go. */
  readonly blockLanes: number;
  /** The column to bring into view, or undefined to show the last column. */
  readonly at: number | undefined;
}

const ownExtent = signal<Extent>({ width: 0, from: 0, lanes: 1, blockLanes: 1, at: undefined });
export const extent: ReadonlySignal<Extent> = ownExtent;

export function setExtent(next: Extent): void {
  if (JSON.stringify(extent.peek()) !== JSON.stringify(next)) ownExtent.value = next;
}

/**
 * The position to which the user has panned: the column in the middle of the viewport, and the vertical shift in lanes.
 * These units hold for every zoom and form. Undefined while the viewport follows the tip.
 */
const moved = signal<{ readonly column: number; readonly lanes: number } | undefined>(undefined);
export const isFollowing = computed(() => moved.value === undefined);

/** The zoom that the user has chosen. If undefined, the viewport zooms out as needed to show a fork. */
const chosenZoom = signal<number | undefined>(undefined);
const ownZoom = computed(() =>
  clamp(
    Math.min(zoomForWidth(form.value), zoomForHeight(form.value, extent.value.lanes)),
    MIN_LEGIBLE_ZOOM[form.value],
    isPresenting.value ? ZOOM.max : 1,
  ),
);
export const zoom = computed(() => chosenZoom.value ?? ownZoom.value);

/** The number of columns from the fork, or from the last block that all nodes have, to the end of the tree. */
export const framedColumns = computed(() => {
  const { width, from } = extent.value;
  return width - from > MAX_FRAMED_COLUMNS ? 1 : width - from;
});

/** Whether the fork has too many columns, or too many lanes, for cards of a legible size. */
export const isTooWideForCards = computed(() => zoomForWidth('cards') < MIN_LEGIBLE_ZOOM.cards);
export const isTooTallForCards = computed(
  () => zoomForHeight('cards', extent.value.blockLanes) < MIN_LEGIBLE_ZOOM.cards,
);

function zoomForWidth(shown: Form): number {
  const columns = Math.max(framedColumns.value, isPresenting.value && !isNarrow.value ? PRESENTED_COLUMNS[shown] : 1);
  return (viewport.value.width - margin.value.left - margin.value.right) / (columns * gridOf(shown).column);
}

function zoomForHeight(shown: Form, lanes: number): number {
  return (viewport.value.height - bottom.value) / heightOf(gridOf(shown), lanes);
}

function heightOf({ top, lane, height }: Grid, lanes: number): number {
  return top + (lanes - 1) * lane + height;
}

/** Offset of the tree within its viewport. */
export const camera = computed(() => {
  const { width, height } = viewport.value;
  const scale = grid.value.column * zoom.value;
  const spare = Math.max(0, height - bottom.value - heightOf(grid.value, extent.value.lanes) * zoom.value);
  const y = grid.value.top * zoom.value + spare / 2;
  if (moved.value !== undefined) {
    return { x: width / 2 - moved.value.column * scale, y: y + moved.value.lanes * grid.value.lane * zoom.value };
  }
  const { left, right } = margin.value;
  const atTip = Math.min(left, width - right - extent.value.width * scale);
  // Also show the parent of the block in column `at`. The parent is one column to the left.
  const atShown = left + (1 - (extent.value.at ?? extent.value.width)) * scale;
  return { x: Math.min(left, Math.max(atTip, atShown)), y };
});

function visible(): { readonly from: number; readonly to: number } {
  const scale = grid.peek().column * zoom.peek();
  const { x } = camera.peek();
  return { from: -x / scale, to: (viewport.peek().width - x) / scale };
}

/** Number of extra columns to render outside the viewport, so that most panning needs no re-render. */
const SPARE = 4;

const firstColumn = computed(() => Math.floor(-camera.value.x / (grid.value.column * zoom.value) / SPARE) * SPARE);
const columnCount = computed(() => Math.ceil(viewport.value.width / (grid.value.column * zoom.value)) + SPARE);
const laneCount = computed(() =>
  Math.max(1, Math.ceil((viewport.value.height - camera.value.y) / (grid.value.lane * zoom.value))),
);

/** The part of the tree that is drawn, in columns and lanes. */
export const drawn = computed(() => ({
  from: firstColumn.value,
  to: firstColumn.value + columnCount.value,
  lanes: laneCount.value,
}));

export function pan(dx: number, dy: number): void {
  const column = (viewport.value.width / 2 - camera.value.x - dx) / (grid.value.column * zoom.value);
  const lanes = (moved.value?.lanes ?? 0) + dy / (grid.value.lane * zoom.value);
  moved.value = { column: clamp(column, 0, extent.value.width), lanes: clamp(lanes, 0.5 - extent.value.lanes, 0.5) };
}

/**
 * Zooms around the point `at` pixels from the left. A viewport that follows the tip keeps following it. Cards that
 * become too small to read turn into boxes, and one step back restores them.
 */
export function zoomBy(factor: number, at = viewport.value.width / 2): void {
  const before = zoom.value;
  const next = clamp(before * factor, ZOOM.min, ZOOM.max);
  if (form.value === 'cards' && next < MIN_LEGIBLE_ZOOM.cards) return chooseForm('boxes');
  if (chosenForm.value === 'boxes' && factor > 1 && before >= ownZoom.value) return chooseForm('cards');
  chosenZoom.value = next;
  if (moved.value !== undefined) pan((at - viewport.value.width / 2) * (1 - next / before), 0);
}

/** Choosing the form that suits the chain anyway leaves later changes to the page again. */
export function chooseForm(chosen: Form): void {
  chosenForm.value = chosen === ownForm.value ? undefined : chosen;
  chosenZoom.value = undefined;
}

/** Keeps the same blocks in view after this many columns were added at the left end. */
export function shiftBy(columns: number): void {
  const place = moved.peek();
  if (place !== undefined) moved.value = { ...place, column: place.column + columns };
}

export function followTip(): void {
  moved.value = undefined;
  chosenZoom.value = undefined;
}

export function reveal(column: number): void {
  const { from, to } = visible();
  const scale = grid.value.column * zoom.value;
  if (column < from + 0.3) pan((from + 0.3 - column) * scale, 0);
  else if (column + 1 > to - 0.3) pan((to - 1.3 - column) * scale, 0);
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), Math.max(min, max));
}
