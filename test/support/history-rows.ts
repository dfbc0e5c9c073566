import type { HistoryRow } from '../../src/client/answers.js';
import type { Route } from './cli-rig.js';

/** Returns a row that is alone in its block, with the id `eHEIGHT` and the cursor `cHEIGHT`. */
export function historyRow(height: number, data: string, more: Partial<HistoryRow> = {}): HistoryRow {
  const fixed = { index: 1, time: 1_772_323_200, author: null, block: 'ab'.repeat(32), final: true };
  return { ...fixed, height, data, id: `e${height}`, cursor: `c${height}`, ...more };
}

export function partText(part: number, parts: number, line: string, more: object = {}): string {
  return JSON.stringify({ key: 'k', run: 'r', seq: 1, part, parts, line, ...more });
}

/** The request for a page of `history --all`. */
export function pageRoute(after?: string): string {
  return `GET /history?${after === undefined ? '' : `after=${after}&`}limit=1000`;
}

export function historyPage(entries: readonly HistoryRow[], next: string | null = null): Route {
  return () => ({ body: { entries, next, cursor: next ?? 'tip', indexedHeight: 9, height: 9 } });
}

export function undoneAbove(forkHeight: number): Route {
  return () => ({ status: 409, body: { code: 'cursor-undone', detail: 'undone', forkHeight, resume: 'fork' } });
}
