import { ReadStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { LineSplitter, type Line } from '../../common/line-splitter.js';
import { MAX_DATA_BYTES } from '../../consensus/data-field.js';
import { CliError, EXIT } from '../exit.js';
import { printable } from '../output/format.js';

/**
 * Yields all complete lines that are available, as soon as there are any. While the consumer is busy, the stream fills its
 * buffer and then blocks the writer.
 * @param stop ends reading; lines that are already buffered are still yielded.
 * @throws CliError if reading fails, or stops while input is known to remain.
 */
export async function* readLines(input: Readable, stop: AbortSignal): AsyncGenerator<Iterable<Line>> {
  const splitter = new LineSplitter(MAX_DATA_BYTES);
  let wake = (): void => {};
  const onChange = (): void => wake();
  input.on('readable', onChange).on('end', onChange).on('error', onChange);
  stop.addEventListener('abort', onChange);
  try {
    while (!input.readableEnded) {
      if (input.errored) throw new CliError(`cannot read the input: ${printable(input.errored.message)}`, EXIT.failed);
      const isLastRead = stop.aborted;
      const chunk = input.read() as Buffer | null;
      if (isLastRead) input.destroy();
      if (chunk !== null) yield splitter.push(chunk);
      if (isLastRead) {
        const isIdlePipe = chunk === null && !(input instanceof ReadStream);
        if (isIdlePipe && !splitter.hasPartialLine) return;
        const where = splitter.hasPartialLine ? 'in the middle of a line' : 'before the end of the input';
        throw new CliError(`stopped ${where}`, EXIT.failed);
      }
      if (chunk === null) await new Promise<void>((resolve) => (wake = resolve));
    }
    yield splitter.end();
  } finally {
    stop.removeEventListener('abort', onChange);
    // An open pipe would keep the process alive.
    input.destroy();
  }
}
