// Makes a student's shell script run as it does on the student's computer.
import { IS_WINDOWS } from '../assignments/processes.js';
import type { SubmittedFile } from './unpack.js';

/** The shell's folder is dropped, because it differs between systems. */
const FIRST_LINE = /^#![ \t]*(?:\S*\/)?(?:env[ \t]+(?:-S[ \t]+)?)?(\w[\w .+-]*)\n/;
/** The `sh` of Git for Windows is bash. */
const DEFAULT_SHELL = IS_WINDOWS ? 'sh' : '"$(command -v bash || echo sh)"';

/** Returns the command of the shell that the script's first line names, or else of bash where there is one. */
export function shellOf({ content }: SubmittedFile): string {
  return FIRST_LINE.exec(content.toString('latin1'))?.[1]?.trim() ?? DEFAULT_SHELL;
}

/** Removes the carriage returns and the byte order mark that editors on Windows write. Other files stay as they are. */
export function withUnixLineEnds(file: SubmittedFile): SubmittedFile {
  if (!/\.sh$/i.test(file.path)) return file;
  const text = file.content
    .toString('latin1')
    .replace(/^\xEF\xBB\xBF/, '')
    .replaceAll('\r\n', '\n');
  return { ...file, content: Buffer.from(text, 'latin1') };
}
