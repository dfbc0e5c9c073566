import { computed, signal } from '@preact/signals';
import { isPresenting } from '../model/route.js';

/** Size of the tree's viewport, in pixels. */
export const viewport = signal({ width: 1200, height: 300 });

/** Viewports narrower than this many pixels use small blocks, so that a fork fits on a phone. */
const NARROW = 620;
export const isNarrow = computed(() => viewport.value.width < NARROW);
/** Column spacing and block width, in pixels at zoom 1. */
export const grid = computed(() => (isNarrow.value ? { column: 62, box: 46 } : { column: 100, box: 76 }));
/** Vertical distance between lanes (the rows of the tree), and the height of a block, in pixels at zoom 1. */
export const LANE = 88;
export const BOX_HEIGHT = 48;

/** Space above the top row of blocks for the chips, the markers that show each node's tip. */
const TOP = 66;
/** Bottom margin. In a narrow viewport the buttons are below the tree instead of beside it. */
const bottom = computed(() => (isNarrow.value ? 48 : 14));
const ZOOM = { min: 0.4, max: 3 } as const;
/** Limits of the automatic zoom: the highest zoom and the minimum number of visible columns. */
const USUAL = { zoom: 1, columns: 1 } as const;
/** Limits of the automatic zoom in projector mode, where blocks should be as large as possible. */
const PRESENT = { zoom: ZOOM.max, columns: 7 } as const;
/** Lowest automatic zoom. Text is not legible below it. */
const MIN_LEGIBLE_ZOOM = 0.72;
/** The automatic zoom ignores a fork that is more than this many columns from the tip. */
const MAX_FRAMED_COLUMNS = 24;
/** Horizontal margins in pixels. The right margin leaves space for the buttons. */
const margin = computed(() => (isNarrow.value ? { left: 18, right: 16 } : { left: 28, right: 104 }));

interface Extent {
  /** Width of the whole tree, in columns. */
  readonly width: number;
  /** The first column that should be visible. */
  readonly from: number;
  /** Number of lanes (rows) in use from column `from` onwards. */
  readonly lanes: number;
  /** The column to bring into view, or undefined to show the last column. */
  readonly at: number | undefined;
}

export const extent = signal<Extent>({ width: 0, from: 0, lanes: 1, at: undefined });

/**
 * The position to which the user has panned, in pixels at the current zoom. Undefined while the viewport follows the
 * tip.
 */
const moved = signal<{ readonly x: number; readonly y: number } | undefined>(undefined);
export const isFollowing = computed(() => moved.value === undefined);

/** The zoom that the user has chosen. If undefined, the viewport zooms out as needed to show a fork. */
const chosenZoom = signal<number | undefined>(undefined);
const ownZoom = computed(() => {
  const { width, from, lanes } = extent.value;
  const usual = isPresenting.value ? PRESENT : USUAL;
  const columns = width - from > MAX_FRAMED_COLUMNS ? 1 : width - from;
  const usableWidth = viewport.value.width - margin.value.left - margin.value.right;
  const wide = usableWidth / (Math.max(columns, usual.columns) * grid.value.column);
  const high = viewport.value.height / heightOf(lanes);
  return clamp(Math.min(wide, high), MIN_LEGIBLE_ZOOM, usual.zoom);
});
export const zoom = computed(() => chosenZoom.value ?? ownZoom.value);

function heightOf(lanes: number): number {
  return TOP + (lanes - 1) * LANE + BOX_HEIGHT + bottom.value;
}

/** Offset of the tree within its viewport. */
export const camera = computed(() => {
  const { width, height } = viewport.value;
  const scale = grid.value.column * zoom.value;
  const { left, right } = margin.value;
  const atTip = Math.min(left, width - right - extent.value.width * scale);
  // Also show the parent of the block in column `at`. The parent is one column to the left.
  const atShown = left + (1 - (extent.value.at ?? extent.value.width)) * scale;
  const spare = Math.max(0, height - heightOf(extent.value.lanes) * zoom.value);
  return {
    x: moved.value?.x ?? Math.min(left, Math.max(atTip, atShown)),
    y: moved.value?.y ?? TOP * zoom.value + spare / 2,
  };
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
  Math.max(1, Math.ceil((viewport.value.height - camera.value.y) / (LANE * zoom.value))),
);

/** The part of the tree that is drawn, in columns and lanes. */
export const drawn = computed(() => ({
  from: firstColumn.value,
  to: firstColumn.value + columnCount.value,
  lanes: laneCount.value,
}));

export function pan(dx: number, dy: number): void {
  const { x, y } = camera.value;
  const full = extent.value.width * grid.value.column * zoom.value;
  const half = viewport.value.width / 2;
  const tall = extent.value.lanes * LANE * zoom.value;
  moved.value = {
    x: clamp(x + dx, half - full, half),
    y: clamp(y + dy, Math.min(TOP, viewport.value.height - tall - bottom.value), viewport.value.height / 2),
  };
}

/** Zooms around the point `at` pixels from the left. A viewport that follows the tip keeps following it. */
export function zoomBy(factor: number, at = viewport.value.width / 2): void {
  const before = zoom.value;
  const { x, y } = camera.value;
  const next = clamp(before * factor, ZOOM.min, ZOOM.max);
  chosenZoom.value = next;
  if (moved.value !== undefined) moved.value = { x: at - ((at - x) * next) / before, y: (y * next) / before };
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
