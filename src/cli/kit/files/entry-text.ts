import type { Readable } from 'node:stream';
import { FORMAT_ADVICE, startsLikeUtf16 } from '../../../common/files/line-splitter.js';
import { plainText } from '../../../consensus/proofs/plain-text.js';
import { CliError, EXIT } from '../exit.js';
import { readInput } from './files.js';

/** No node accepts a larger input. The limit keeps an accidentally piped stream from filling the memory. */
const MAX_INPUT_BYTES = 16_777_216;

/** Help text for an entry argument. */
export const DATA_HELP = 'the entry, 1 to 16,384 bytes of UTF-8; - reads it from stdin, dropping the final line break';
export const FILE_HELP = 'read the entry from this file, byte for byte';

/**
 * Reads the text of an entry from the command line, stdin or a file.
 * @throws CliError (usage) unless exactly one source is given and the text is UTF-8.
 */
export async function entryText(data: string | undefined, file: string | undefined, stdin: Readable): Promise<string> {
  if ((data === undefined) === (file === undefined)) {
    throw new CliError('give the entry either as an argument (- for stdin) or with --file', EXIT.usage);
  }
  const read = (path: string): Promise<Buffer> =>
    readInput({ path, stdin, what: 'the entry', maxBytes: MAX_INPUT_BYTES });
  if (file !== undefined) return decode(await read(file), file === '-' ? 'stdin' : file);
  if (data !== '-') return data!;
  // Shells append a line break to piped text. Windows shells may also add a byte order mark or write UTF-16.
  const piped = plainText(await read('-'));
  if (startsLikeUtf16(piped)) throw new CliError(`stdin ${FORMAT_ADVICE.utf16}`, EXIT.usage);
  return decode(piped, 'stdin').replace(/\r?\n$/, '');
}

function decode(bytes: Buffer, source: string): string {
  try {
    // A file's byte order mark is kept as part of the entry.
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new CliError(
      `${source} is not UTF-8 text: save it as UTF-8, or encode binary data, for example with \`base64 -w0\``,
      EXIT.usage,
    );
  }
}
