import { readFileSync } from 'node:fs';

export const PROTOCOL_PAGE = readFileSync('proto/README.md', 'utf8');

/** Returns the text of proto/README.md between this heading and the next. */
export function sectionOf(heading: string): string {
  const section = PROTOCOL_PAGE.split(/^#+ /m).find((part) => part.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`proto/README.md has no heading "${heading}"`);
  return section;
}

/** Returns the cells of all table rows under a heading, without backticks and without the tables' own headings. */
export function tableOf(heading: string): string[][] {
  const rows =
    sectionOf(heading)
      .replace(/^\|.*\n\| -.*\n/gm, '')
      .match(/^\|.*/gm) ?? [];
  return rows.map((row) =>
    row
      .replaceAll('`', '')
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
}

/** Reads the number at the start of a text such as "2,000" or "5 s". */
export function numberIn(text = ''): number {
  return Number.parseInt(text.replaceAll(',', ''), 10);
}

/** Returns the lines of hex that are indented below a label in a code block, without their explanations. */
export function hexLinesOf(label: string, page = PROTOCOL_PAGE): string[] {
  const [, lines] = new RegExp(`^${label}\\n((?:  .*\\n)+)`, 'm').exec(page) ?? [];
  if (lines === undefined) throw new Error(`the page has no bytes labelled "${label}"`);
  return lines.match(/(?<=^ {2})[0-9a-f]+/gm) ?? [];
}

export function bytesOf(label: string): Buffer {
  return Buffer.from(hexLinesOf(label).join(''), 'hex');
}
