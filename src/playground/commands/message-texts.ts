import { cutEnd, padEnd } from '../../cli/kit/output/cells.js';
import { bytes, clockTime, count, duration, printable } from '../../cli/kit/output/format.js';
import '../../common/english.js';
import { t } from '../../common/text/texts.js';
import { delayOf, participantsOf, timeOf } from '../messages/conversation.js';
import { isFold, type Fold, type Row } from '../messages/fold.js';
import { foldLabelOf, labelOf } from '../messages/labels.js';
import type { ReadArrow } from './message-reader.js';

const NAME_CELLS = 10;
const USUAL_NAME_CELLS = 6;
/** Mermaid's default `maxTextSize`. It refuses to draw a longer diagram. */
const MAX_MERMAID_CHARS = 50_000;
const ARRIVALS = { underway: 'on its way', lost: 'never arrived', unconfirmed: 'may not have arrived' } as const;

/** Returns one line of at most `width` cells. A response is marked with ↩, and a fold with ▸. */
export function lineOf(row: Row<ReadArrow>, width: number): string {
  return isFold(row) ? foldLineOf(row, width) : arrowLineOf(row, width);
}

function foldLineOf(fold: Fold, width: number): string {
  return fitted(`${clockOf(fold.arrows[0]!)}  ▸ `, foldLabelOf(fold), [sizeOf(fold)], width);
}

function arrowLineOf(arrow: ReadArrow, width: number): string {
  const name = (nodeId: string): string => padEnd(printable(nodeId, NAME_CELLS), USUAL_NAME_CELLS);
  const sign = arrow.kind === 'closed' ? '✕' : '→';
  const start = `${clockOf(arrow)}  ${name(arrow.from)} ${sign} ${name(arrow.to)}  ${arrow.role === 'response' ? '↩ ' : ''}`;
  const notes = [...(arrow.kind === 'closed' ? [] : [bytes(arrow.bytes)]), ...travelOf(arrow)];
  return fitted(start, labelOf(arrow), notes, width);
}

/** Shortens the label, so that the notes stay. */
function fitted(start: string, label: string, notes: readonly string[], width: number): string {
  const end = notes.length === 0 ? '' : ` (${notes.join(', ')})`;
  return cutEnd(start + printable(label, Math.max(1, width - start.length - end.length)) + end, width);
}

function clockOf(arrow: ReadArrow): string {
  const atMs = timeOf(arrow);
  return `${clockTime(atMs)}.${String(atMs % 1_000).padStart(3, '0')}`;
}

function sizeOf({ arrows }: Fold): string {
  return t('messages.fold.size', { n: arrows.length });
}

function arrowsOf(rows: readonly Row<ReadArrow>[]): ReadArrow[] {
  return rows.flatMap((row) => (isFold(row) ? row.arrows : row));
}

export function jsonOf({ begunMeanwhile: _begunMeanwhile, facts, ...arrow }: ReadArrow): string {
  return JSON.stringify({ label: labelOf({ kind: arrow.kind, facts }), ...arrow });
}

/** Says how long a slow message took, or that a message has not arrived. */
function travelOf(arrow: ReadArrow): string[] {
  if (arrow.arrival !== undefined) return [ARRIVALS[arrow.arrival]];
  const delayMs = delayOf(arrow);
  return delayMs === undefined ? [] : [duration(delayMs)];
}

/**
 * Returns a sequence diagram in the language of https://mermaid.js.org, with as many of the newest messages as Mermaid
 * renders, and the notes that the diagram contains.
 */
export function mermaidOf(
  rows: readonly Row<ReadArrow>[],
  notes: readonly string[],
): { readonly text: string; readonly notes: readonly string[] } {
  for (let kept = rows.length; ;) {
    const cut = `left out the oldest ${count(arrowsOf(rows.slice(0, rows.length - kept)).length)} messages, because Mermaid draws at most ${count(MAX_MERMAID_CHARS)} characters`;
    const all = kept === rows.length ? notes : [...notes, cut];
    const text = diagramOf(rows.slice(rows.length - kept), all);
    if (text.length <= MAX_MERMAID_CHARS) return { text, notes: all };
    kept = Math.floor((kept * MAX_MERMAID_CHARS) / text.length);
  }
}

function diagramOf(rows: readonly Row<ReadArrow>[], notes: readonly string[]): string {
  const names = participantsOf(arrowsOf(rows));
  const alias = (name: string): string => `n${names.indexOf(name) + 1}`;
  const lines = [
    ...names.map((name) => `participant ${alias(name)} as ${asMermaidText(name)}`),
    ...(names.length === 0 ? [] : notes.map((note) => `Note over n1: ${asMermaidText(note)}`)),
    ...rows.map((row) => {
      if (isFold(row)) return `Note over n1,n${names.length}: ${asMermaidText(`${foldLabelOf(row)} (${sizeOf(row)})`)}`;
      const label = [labelOf(row), ...travelOf(row).map((travel) => `(${travel})`)].join(' ');
      return `${alias(row.from)}${mermaidArrowOf(row)}${alias(row.to)}: ${asMermaidText(label)}`;
    }),
  ];
  return `sequenceDiagram\n${lines.map((line) => `    ${line}\n`).join('')}`;
}

function mermaidArrowOf({ kind, role, arrival }: ReadArrow): string {
  if (kind === 'closed') return '-x';
  if (arrival === 'lost' || arrival === 'unconfirmed') return '--x';
  return role === 'response' ? '-->>' : '->>';
}

/** Mermaid gives most punctuation a meaning and renders HTML, so everything else is written as a character code. */
function asMermaidText(text: string): string {
  return printable(text).replaceAll(/[^\p{L}\p{N} ,.?()“”…-]/gu, (character) => `#${character.codePointAt(0)};`);
}
