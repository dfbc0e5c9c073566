// A history as CSV that is safe to open in a spreadsheet, for the command line and the page.
import { csvCell } from '../common/csv.js';
import { keysOfRow, type JoinedRow } from './joiner.js';

/** Control characters to escape in a cell. Tabs and line breaks are kept. */
const UNSAFE = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}]/gu;

/** A file needs CSV_START before this line. */
export function csvHeading(hasSigners: boolean, hasKeys = false): string {
  return `time_utc,height,index,state,author,id,block,data${hasSigners ? ',signer' : ''}${hasKeys ? ',keys' : ''}\r\n`;
}

/** @param signer the author's name or an empty string, if the heading has that column. */
export function csvRow(row: JoinedRow, signer?: string, hasKeys = false): string {
  const { time, height, index, author, id, block, data } = row;
  const texts = [author ?? '', id, block, data, ...(signer === undefined ? [] : [signer])];
  // A key can contain any separator, so the cell is a JSON list.
  if (hasKeys) texts.push(JSON.stringify(keysOfRow(row)));
  return `${[utcTime(time), height, index, stateOf(row), ...texts.map(cellOf)].join()}\r\n`;
}

export function utcTime(seconds: number): string {
  return new Date(seconds * 1_000).toISOString().slice(0, 19).replace('T', ' ');
}

/** `final` is null in a network without members, where no entry becomes final. */
export function stateOf({ final, partial }: JoinedRow): string {
  if (partial) return 'partial';
  if (final === null) return 'mined';
  return final ? 'final' : 'pending';
}

function cellOf(text: string): string {
  return csvCell(text.replace(UNSAFE, (character) => `\\u{${character.charCodeAt(0).toString(16)}}`));
}
