import type { Readable } from 'node:stream';

export { colour, hasColours } from '../../../common/process/terminal-text.js';

/** A destination for text. process.stdout satisfies this interface. */
export interface Output {
  /** Returns a promise if the write is asynchronous. */
  write(text: string | Uint8Array): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
  /** The file descriptor. Absent in tests. */
  readonly fd?: number;
}

/** A command's environment and standard streams. Tests substitute their own. */
export interface Terminal {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdin: Readable;
  readonly stdout: Output;
  readonly stderr: Output;
}

/** Returns the terminal's width in cells, or Infinity if the output is not a terminal. */
export function widthOf({ isTTY, columns }: Output): number {
  // A terminal of unknown width reports 0 columns.
  return isTTY === true ? columns || 80 : Infinity;
}
