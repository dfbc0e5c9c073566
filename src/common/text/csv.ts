/** Excel needs the byte order mark to read a file as UTF-8. */
export const CSV_START = '\ufeff';

/**
 * Matches the position before a possible formula: at the start of a cell, and wherever a spreadsheet that splits on
 * semicolons or tabs would start a new cell.
 */
const BEFORE_FORMULA = /^(?=[\s=+@＝＋＠－-])|(?<=[;\t\r\n])(?=[ "]*[=+@＝＋＠－-])/g;

/** Quotes a cell (RFC 4180), and puts an apostrophe before text that a spreadsheet would run as a formula. */
export function csvCell(text: string): string {
  return `"${text.replace(BEFORE_FORMULA, "'").replaceAll('"', '""')}"`;
}
