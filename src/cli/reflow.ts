import { cellsOf } from './kit/output/cells.js';
import { wrapped } from './kit/output/format.js';

/** Matches a table row, whose last column begins after two or more spaces. */
const ROW = /^( +\S.* {2,})(\S.*)$/;
/** If less width remains for a table's last column, the row is not wrapped, because the result would be unreadable. */
const MIN_COLUMN_WIDTH = 24;

/**
 * Reflows a help text to this width. Paragraphs are refilled, and the last column of a table wraps within that column.
 * Other indented lines are commands to copy, and are left unchanged.
 */
export function reflow(text: string, width: number): string {
  const lines: string[] = [];
  let paragraph: string[] = [];
  const flush = (): void => {
    if (paragraph.length > 0) lines.push(...fill(paragraph.join(' '), width));
    paragraph = [];
  };
  for (const line of text.split('\n')) {
    const isProse = /^\S/.test(line);
    if (isProse) paragraph.push(line);
    if (!isProse || line.endsWith(':')) flush();
    if (!isProse) lines.push(...wrapRow(line, width));
  }
  flush();
  return lines.join('\n');
}

function wrapRow(line: string, width: number): string[] {
  const [, start = '', last = ''] = ROW.exec(line) ?? [];
  const available = width - cellsOf(start);
  if (start === '' || cellsOf(line) <= width || available < MIN_COLUMN_WIDTH) return [line];
  return fill(last, available).map((part, at) => (at === 0 ? start : ' '.repeat(cellsOf(start))) + part);
}

function fill(text: string, width: number): string[] {
  return wrapped(text, width).trimEnd().split('\n');
}
