import type { Forks, TreeBlock } from '../../client/answers.js';

/**
 * One line of the graph. `lines` is the drawing of the branches on the left. Next to it is shown either a block or a
 * collapsed run of blocks.
 */
interface GraphLine {
  readonly lines: string;
  readonly block?: TreeBlock;
  /** A collapsed run of blocks. */
  readonly run?: Forks['runs'][number];
}

interface Row {
  readonly height: number;
  readonly block?: TreeBlock;
  readonly run?: Forks['runs'][number];
}

const SIGNS = { active: '●', side: '○', orphan: '?' } as const;

/**
 * Draws the block tree, highest block first. Each branch is a vertical line, called a lane, that runs down to its fork
 * point. The active chain is the leftmost lane.
 */
export function forkGraph({ blocks, runs, tip }: Forks): GraphLine[] {
  const rows: Row[] = [
    ...blocks.map((block) => ({ height: block.height, block })),
    ...runs.map((run) => ({ height: run.to, run })),
  ];
  rows.sort((a, b) => b.height - a.height || orderOf(a) - orderOf(b));
  const parents = new Set(blocks.map(({ hash }) => hash));
  /** The hash of the next block in each lane, or null for a free lane. Lane 0 is the active chain. */
  const lanes: (string | null)[] = [tip.hash];
  let hasBegun = false;
  const lines: GraphLine[] = [];
  const draw = (at: number, sign: string): string =>
    lanes
      .map((lane, i) => (i === at ? sign : lane === null || (i === 0 && !hasBegun) ? ' ' : '│'))
      .join(' ')
      .trimEnd();
  for (const row of rows) {
    const { block, run } = row;
    if (block === undefined) {
      lines.push({ lines: draw(0, '⋮'), run: run! });
      continue;
    }
    const isActive = block.status === 'active';
    const waiting = [...lanes.keys()].filter((lane) => lanes[lane] === block.hash);
    // Active blocks always use lane 0. They cannot be looked up in `lanes` by hash, because a collapsed run of blocks
    // does not update `lanes[0]`.
    const at = isActive ? 0 : (waiting[0] ?? freeLane(lanes));
    if (isActive) hasBegun = true;
    const merging = waiting.filter((lane) => lane !== at);
    if (merging.length > 0) {
      lines.push({ lines: mergeLine(lanes, at, merging) });
      for (const lane of merging) lanes[lane] = null;
    }
    lanes[at] = block.hash;
    lines.push({ lines: draw(at, SIGNS[block.status]), block });
    // A lane ends if the block's parent is unknown.
    lanes[at] = isActive || parents.has(block.previousHash) ? block.previousHash : null;
    while (lanes.length > 1 && lanes.at(-1) === null) lanes.pop();
  }
  return lines;
}

/**
 * Sorts the active block last among the blocks at its height. The lanes of the other branches have then already begun,
 * and are drawn next to it.
 */
function orderOf({ block }: Row): number {
  return block?.status === 'active' ? 1 : 0;
}

function freeLane(lanes: (string | null)[]): number {
  const free = lanes.findIndex((lane, at) => at > 0 && lane === null);
  return free > 0 ? free : lanes.push(null) - 1;
}

/** Draws a line such as "├─┴─┘" that joins the merging lanes to lane `at`, crossing any lanes between them. */
function mergeLine(lanes: readonly (string | null)[], at: number, merging: readonly number[]): string {
  const last = Math.max(...merging);
  return lanes
    .map((lane, i) => {
      const isBetween = i > at && i < last;
      const sign =
        i === at
          ? '├'
          : i === last
            ? '┘'
            : merging.includes(i)
              ? '┴'
              : lane === null
                ? isBetween
                  ? '─'
                  : ' '
                : isBetween
                  ? '┼'
                  : '│';
      return `${sign}${i >= at && i < last ? '─' : ' '}`;
    })
    .join('')
    .trimEnd();
}
