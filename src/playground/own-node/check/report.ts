// Describes the result of a stage to the learner.
import { printable, wrapped } from '../../../cli/kit/output/format.js';
import { medianTimePast } from '../../../consensus/block-tree.js';
import { merkleRootOf } from '../../../consensus/merkle.js';
import { nextBits } from '../../../consensus/retarget.js';
import { decodeBits, formatBits } from '../../../consensus/target.js';
import type { Mistake } from '../mistake.js';
import { branchOf, hexOf, idOf, reversed, type Known } from './blocks.js';
import type { Bench, Exchange, Rig } from './rig.js';

const WIDTH = 80;
const INDENT = '    ';
const SHOWN_EXCHANGES = 5;
const SHOWN_CHARS = 290;
/** Only so much of a line is shortened, because a line may have millions of characters. */
const READ_CHARS = 100_000;
const SHOWN_TRANSACTIONS = 6;

type Row = readonly [label: string, text: string];

/** `showsNotes` adds the program's standard error. */
export function describePass({ story, current }: Bench, showsNotes: boolean): string {
  return section('What happened:', story) + (showsNotes && current ? notesOf(current, story) : '');
}

export function describeFailure({ story, current: rig }: Bench, mistake: Mistake, repeat: string): string {
  const lastTest = story.slice(story.findLastIndex((line) => line.includes('TEST')));
  const parts = [section('What happened:', lastTest)];
  if (rig !== undefined) {
    parts.push(section(`The last lines of ${whose(rig, story)}, without routine ones:`, dialogueOf(rig.dialogue)));
    parts.push(notesOf(rig, story));
    if (rig.subject) parts.push(section('The values of this block:', table(valuesOf(rig.subject, rig), INDENT)));
  }
  parts.push(
    `\n${table(mistake.rows, '  ')
      .map((line) => `  ${line}\n`)
      .join('')}`,
  );
  // The command stays on one line, so that it can be copied.
  parts.push(section('Run only this stage (--verbose shows every line):', [printable(repeat)]));
  return parts.join('');
}

function whose({ name }: Rig, story: readonly string[]): string {
  return story.length > 0 ? `the copy ${name}` : 'your program';
}

function notesOf(rig: Rig, story: readonly string[]): string {
  const lines = rig.notes.flatMap((line) => cut(line, WIDTH - INDENT.length));
  return section(`The last lines that ${whose(rig, story)} wrote to standard error:`, lines);
}

function section(title: string, lines: readonly string[]): string {
  return lines.length === 0 ? '' : `\n  ${title}\n${lines.map((line) => `${INDENT}${line}\n`).join('')}`;
}

/** Breaks a text that may have no spaces into lines. */
function cut(text: string, width: number): string[] {
  return text.match(new RegExp(`.{1,${width}}`, 'gu')) ?? [''];
}

function table(rows: readonly Row[], indent: string): string[] {
  const labelWidth = Math.max(...rows.map(([label]) => label.length)) + 2;
  const width = WIDTH - indent.length - labelWidth;
  return rows.flatMap(([label, text]) =>
    wrapped(printable(text.slice(0, 2 * SHOWN_CHARS)), width)
      .trimEnd()
      .split('\n')
      .flatMap((line) => cut(line, width))
      .map((line, index) => (index === 0 ? label : '').padEnd(labelWidth) + line),
  );
}

function dialogueOf(all: readonly Exchange[]): string[] {
  const isOpenEnd = (each: Exchange): boolean => each === all.at(-1) && !each.input.includes('"in_reply_to"');
  const shown = all.filter((each) => !each.isRoutine || isOpenEnd(each)).slice(-SHOWN_EXCHANGES);
  // The last step of the stage's script stays, even if many heartbeats have followed it.
  const cause = all.findLast(({ note }) => note !== undefined);
  if (cause && !shown.includes(cause)) shown[0] = cause;
  const linesOf = (label: string, line: string): string[] =>
    cut(shorten(line), WIDTH - INDENT.length - 5).map((part, index) => (index === 0 ? label : '').padEnd(5) + part);
  return shown.flatMap(({ input, output = '(nothing)', note }) => [
    ...(note === undefined ? [] : linesOf('#', note)),
    ...linesOf('in', input),
    ...linesOf('out', output),
  ]);
}

function shorten(line: string): string {
  const short = line.slice(0, READ_CHARS).replaceAll(/([\da-f]{8})[\da-f]{24,}/g, '$1...');
  return printable(short, SHOWN_CHARS);
}

/** Returns what a correct program computes on its way to a verdict. */
function valuesOf({ block, parent, hash }: Known, { blocks: { params }, now }: Rig): Row[] {
  if (parent === undefined) return [];
  const { header, transactions } = block;
  const height = parent.node.height + 1;
  const median = medianTimePast(parent.node, params.medianTimeSpan);
  const first = height % params.retargetInterval === 0 ? branchOf(parent).at(-params.retargetInterval) : undefined;
  const retarget = first
    ? ` The parent has ${formatBits(parent.node.bits)}, and its time minus that of block ${first.node.height} is ${parent.node.time - first.node.time}.`
    : '';
  return [
    ['height', `${height}`],
    ['time', `${header.time}. The median is ${median}, and your clock is ${now}.`],
    ['bits', `${formatBits(header.bits)}. The rules ask for ${formatBits(nextBits(parent.node, params))}.${retarget}`],
    ['hash', hash],
    ['reversed', reversed(hash)],
    ['target', decodeBits(header.bits).target.toString(16).padStart(64, '0')],
    [
      'lengths',
      `${
        transactions
          .slice(0, SHOWN_TRANSACTIONS)
          .map(({ bytes }) => bytes.length)
          .join(', ') || 0
      } bytes (transactions: ${transactions.length})`,
    ],
    ...transactions.slice(0, SHOWN_TRANSACTIONS).map((each, index): Row => [`id ${index + 1}`, idOf(each)]),
    ...(transactions.length > 0 ? [['root', hexOf(merkleRootOf(transactions).root)] as const] : []),
  ];
}
