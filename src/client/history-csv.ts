// A history as CSV that is safe to open in a spreadsheet, for the command line and the page.
import { csvCell } from '../common/csv.js';
import type { HistoryRow } from './answers.js';

/** Control characters to escape in a cell. Tabs and line breaks are kept. */
const UNSAFE = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}]/gu;

type Row = HistoryRow & { readonly partial?: boolean | undefined };

/** A file needs CSV_START before this line. */
export function csvHeading(hasSigners: boolean): string {
  return `time_utc,height,index,state,author,id,block,data${hasSigners ? ',signer' : ''}\r\n`;
}

/** @param signer the author's name or an empty string, if the heading has that column. */
export function csvRow(row: Row, signer?: string): string {
  const { time, height, index, author, id, block, data } = row;
  const texts = [author ?? '', id, block, data, ...(signer === undefined ? [] : [signer])];
  return `${[utcTime(time), height, index, stateOf(row), ...texts.map(cellOf)].join()}\r\n`;
}

export function utcTime(seconds: number): string {
  return new Date(seconds * 1_000).toISOString().slice(0, 19).replace('T', ' ');
}

/** `final` is null in a network without members, where no entry becomes final. */
export function stateOf({ final, partial }: Row): string {
  if (partial) return 'partial';
  if (final === null) return 'mined';
  return final ? 'final' : 'pending';
}

function cellOf(text: string): string {
  return csvCell(text.replace(UNSAFE, (character) => `\\u{${character.charCodeAt(0).toString(16)}}`));
}
