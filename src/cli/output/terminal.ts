import type { Readable } from 'node:stream';
import { styleText } from 'node:util';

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

/**
 * Reports whether to use colours. Follows https://no-color.org and https://force-color.org. FORCE_COLOR takes
 * precedence over NO_COLOR, as it does in Node.js.
 */
export function hasColours(output: Output, env: Terminal['env']): boolean {
  if (env['FORCE_COLOR'] !== undefined) return env['FORCE_COLOR'] !== '0' && env['FORCE_COLOR'] !== 'false';
  return !env['NO_COLOR'] && output.isTTY === true && env['TERM'] !== 'dumb';
}

export function colour(name: Parameters<typeof styleText>[0], text: string): string {
  return styleText(name, text, { validateStream: false });
}

/** Returns the terminal's width in cells, or Infinity if the output is not a terminal. */
export function widthOf({ isTTY, columns }: Output): number {
  // A terminal of unknown width reports 0 columns.
  return isTTY === true ? columns || 80 : Infinity;
}
