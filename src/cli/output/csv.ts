/** Excel needs the byte order mark to read a file as UTF-8. */
export const CSV_START = '\ufeff';

/** The start of a cell, and the places where a spreadsheet that expects semicolons or tabs starts one. */
const BEFORE_FORMULA = /^(?=[\s=+@＝＋＠－-])|(?<=[;\t\r\n])(?=[ "]*[=+@＝＋＠－-])/g;

/** A quoted cell (RFC 4180). An apostrophe precedes text that a spreadsheet would run as a formula. */
export function csvCell(text: string): string {
  return `"${text.replace(BEFORE_FORMULA, "'").replaceAll('"', '""')}"`;
}
