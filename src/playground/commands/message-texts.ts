import { cutEnd, padEnd } from '../../cli/output/cells.js';
import { bytes, clockTime, count, duration, printable } from '../../cli/output/format.js';
import '../../common/english.js';
import { delayOf, participantsOf, timeOf } from '../messages/conversation.js';
import { labelOf } from '../messages/labels.js';
import type { ReadArrow, Reading } from './message-reader.js';

const NAME_CELLS = 10;
const USUAL_NAME_CELLS = 6;
/** Mermaid's default `maxTextSize`. It refuses to draw a longer diagram. */
const MAX_MERMAID_CHARS = 50_000;
const ARRIVALS = { underway: 'on its way', lost: 'never arrived', unconfirmed: 'may not have arrived' } as const;

/** Returns one line of at most `width` cells. A response is marked with ↩. */
export function lineOf(arrow: ReadArrow, width: number): string {
  const name = (nodeId: string): string => padEnd(printable(nodeId, NAME_CELLS), USUAL_NAME_CELLS);
  const sign = arrow.kind === 'closed' ? '✕' : '→';
  const atMs = timeOf(arrow);
  const start = `${clockTime(atMs)}.${String(atMs % 1_000).padStart(3, '0')}  ${name(arrow.from)} ${sign} ${name(arrow.to)}  ${arrow.role === 'response' ? '↩ ' : ''}`;
  const notes = [...(arrow.kind === 'closed' ? [] : [bytes(arrow.bytes)]), ...travelOf(arrow)];
  const end = notes.length === 0 ? '' : ` (${notes.join(', ')})`;
  return cutEnd(start + printable(labelOf(arrow), Math.max(1, width - start.length - end.length)) + end, width);
}

export function jsonOf({ row: _row, endRow: _endRow, facts, ...arrow }: ReadArrow): string {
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
export function mermaidOf({ arrows, notes }: Reading): { readonly text: string; readonly notes: readonly string[] } {
  for (let kept = arrows.length; ;) {
    const cut = `left out the oldest ${count(arrows.length - kept)} messages, because Mermaid draws at most ${count(MAX_MERMAID_CHARS)} characters`;
    const all = kept === arrows.length ? notes : [...notes, cut];
    const text = diagramOf(arrows.slice(arrows.length - kept), all);
    if (text.length <= MAX_MERMAID_CHARS) return { text, notes: all };
    kept = Math.floor((kept * MAX_MERMAID_CHARS) / text.length);
  }
}

function diagramOf(arrows: readonly ReadArrow[], notes: readonly string[]): string {
  const names = participantsOf(arrows);
  const alias = (name: string): string => `n${names.indexOf(name) + 1}`;
  const lines = [
    ...names.map((name) => `participant ${alias(name)} as ${asMermaidText(name)}`),
    ...(names.length === 0 ? [] : notes.map((note) => `Note over n1: ${asMermaidText(note)}`)),
    ...arrows.map((arrow) => {
      const label = [labelOf(arrow), ...travelOf(arrow).map((travel) => `(${travel})`)].join(' ');
      return `${alias(arrow.from)}${mermaidArrowOf(arrow)}${alias(arrow.to)}: ${asMermaidText(label)}`;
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
