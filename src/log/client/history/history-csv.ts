// A history as CSV that is safe to open in a spreadsheet, for the command line and the page.
import { csvCell } from '../../../common/text/csv.js';
import { keysOfRow, type JoinedRow } from './joiner.js';

/** Control characters to escape in a cell. Tabs and line breaks are kept. */
const UNSAFE = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}]/gu;

/** A file needs CSV_START before this line. */
export function csvHeading(hasSigners: boolean, hasKeys = false): string {
  return `time_utc,height,index,state,author,id,block,data${hasSigners ? ',signer' : ''}${hasKeys ? ',caution,keys' : ''}\r\n`;
}

/** @param signer the author's name or an empty string, if the heading has that column. */
export function csvRow(row: JoinedRow, signer?: string, hasKeys = false): string {
  const { time, height, index, author, id, block, data } = row;
  const texts = [author ?? '', id, block, data, ...(signer === undefined ? [] : [signer])];
  // A key can contain any separator, so the cell is a JSON list.
  if (hasKeys) texts.push(cautionOf(row), JSON.stringify(keysOfRow(row)));
  return `${[utcTime(time), height, index, stateOf(row), ...texts.map(cellOf)].join()}\r\n`;
}

/** Says why a row may be forged, or returns an empty string. */
export function cautionOf({ author, record, disputes }: JoinedRow, showId: (id: string) => string = String): string {
  if (disputes !== undefined) return `disputes the record ${showId(disputes)}, which may be forged`;
  const parts = record?.ids.length ?? 1;
  return author === null && parts > 1
    ? `joined from ${parts.toLocaleString('en')} unsigned parts, which any writer could have posted`
    : '';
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
