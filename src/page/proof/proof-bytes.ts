import { ignoringErrors } from '../../common/ignoring-errors.js';
import { varintLength } from '../../consensus/codec.js';
import { decodeTransaction, type Transaction } from '../../consensus/transaction.js';
import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';
import { t } from '../model/format.js';

/** An editable part of a proof. `at` is the index for `merkle` and `headers`, and 0 otherwise. */
export interface Part {
  readonly name: 'transaction' | 'id' | 'merkle' | 'headers';
  readonly at: number;
}

/** A named byte range within an editable part of a proof. `to` is exclusive. */
export interface Segment {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

export interface Change {
  readonly part: Part;
  readonly bytes: readonly number[];
}

export const headerSegments = (): readonly Segment[] => [
  { name: t('header.version'), from: 0, to: 4 },
  { name: t('header.previous'), from: 4, to: 36 },
  { name: t('header.root'), from: 36, to: 68 },
  { name: t('header.time'), from: 68, to: 72 },
  { name: t('header.bits'), from: 72, to: 76 },
  { name: t('header.nonce'), from: 76, to: 80 },
];

const DIGITS = '0123456789abcdef';
/** Number of bytes shown at the start and end of a long part, and on each side of a changed byte. */
const SHOWN = { head: 96, tail: 24, around: 8 } as const;

export function hexOf(proof: JsonProof, { name, at }: Part): string {
  const value = proof[name];
  return typeof value === 'string' ? value : value[at]!;
}

export function withHex(proof: JsonProof, { name, at }: Part, hex: string): JsonProof {
  const value = proof[name];
  return { ...proof, [name]: typeof value === 'string' ? hex : value.with(at, hex) };
}

export function withDigit(hex: string, at: number, digit: string): string {
  return hex.slice(0, at) + digit + hex.slice(at + 1);
}

/** Adds `by` to a hex digit, wrapping from f to 0. */
export function shiftedDigit(digit: string, by: number): string {
  return DIGITS[(DIGITS.indexOf(digit) + by + DIGITS.length) % DIGITS.length]!;
}

/**
 * Changes one random byte of the entry, of a sibling hash in the Merkle path, or of a header. `random` returns a number
 * in [0, 1).
 */
export function changeAnyByte(proof: JsonProof, random: () => number): JsonProof {
  const below = (count: number): number => Math.floor(random() * count);
  const lists = (['merkle', 'headers'] as const).filter((name) => proof[name].length > 0);
  const name = (['transaction', ...lists] as const)[below(lists.length + 1)]!;
  const part: Part = { name, at: name === 'transaction' ? 0 : below(proof[name].length) };
  const hex = hexOf(proof, part);
  const at = below(hex.length / 2);
  const byte = Number.parseInt(hex.slice(2 * at, 2 * at + 2), 16) ^ (1 + below(255));
  return withHex(proof, part, hex.slice(0, 2 * at) + byte.toString(16).padStart(2, '0') + hex.slice(2 * at + 2));
}

/** Returns the differences between an edited proof and the original, in display order. */
export function changesOf(proof: JsonProof, before: JsonProof): Change[] {
  const parts: Part[] = [
    { name: 'transaction', at: 0 },
    { name: 'id', at: 0 },
    ...proof.merkle.map((_, at): Part => ({ name: 'merkle', at })),
    ...proof.headers.flatMap((hex, at): Part[] => (hex === before.headers[at] ? [] : [{ name: 'headers', at }])),
  ];
  return parts.flatMap((part) => {
    const bytes = changedBytes(hexOf(proof, part), hexOf(before, part));
    return bytes.length === 0 ? [] : [{ part, bytes }];
  });
}

export const marked = (label: string, isChanged: boolean): string => (isChanged ? t('proof.marked', { label }) : label);

/** Returns the offsets of the bytes that differ between two hex strings of equal length. */
export function changedBytes(hex: string, before: string): number[] {
  const offsets: number[] = [];
  if (hex === before) return offsets;
  for (let at = 0; at < hex.length; at += 2)
    if (hex.slice(at, at + 2) !== before.slice(at, at + 2)) offsets.push(at / 2);
  return offsets;
}

/**
 * Returns the half-open byte ranges to display. A short part is shown in full. For a long part, only both ends and the
 * changes are shown.
 */
export function shownRanges(length: number, changed: readonly number[]): (readonly [from: number, to: number])[] {
  const { head, tail, around } = SHOWN;
  if (length <= head + tail) return [[0, length]];
  const wanted: [number, number][] = [
    [0, head],
    ...changed.map((at): [number, number] => [Math.max(0, at - around), Math.min(length, at + around + 1)]),
    [length - tail, length],
  ];
  const ranges: [number, number][] = [];
  for (const [from, to] of wanted.sort(([one], [other]) => one - other)) {
    const last = ranges.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else ranges.push([from, to]);
  }
  return ranges;
}

export function readTransaction(hex: string): Transaction | undefined {
  return ignoringErrors(() => decodeTransaction(Buffer.from(hex, 'hex')));
}

/** Splits the bytes of an entry or a payment into named fields. Returns an empty list for other bytes. */
export function entrySegments(hex: string): Segment[] {
  const transaction = readTransaction(hex);
  if (transaction === undefined || transaction.kind === 'coinbase') return [];
  const end = hex.length / 2;
  if (transaction.kind === 'payment') {
    const signature = end - transaction.signature.length;
    return [
      { name: t('proof.segment.kind'), from: 0, to: 1 },
      { name: t('proof.segment.key'), from: 1, to: 33 },
      { name: t('payment.title'), from: 33, to: signature },
      { name: t('proof.segment.signature'), from: signature, to: end },
    ];
  }
  const text = end - Buffer.byteLength(transaction.data, 'utf8');
  const length = text - varintLength(end - text);
  const middle: Segment[] =
    transaction.kind === 'data'
      ? [
          { name: t('proof.segment.timestamp'), from: 1, to: 9 },
          { name: t('proof.segment.salt'), from: 9, to: length },
        ]
      : [
          { name: t('proof.segment.key'), from: 1, to: 33 },
          { name: t('proof.segment.signature'), from: 33, to: length },
        ];
  return [
    { name: t('proof.segment.kind'), from: 0, to: 1 },
    ...middle,
    { name: t('proof.segment.length'), from: length, to: text },
    { name: t('proof.segment.text'), from: text, to: end },
  ];
}
