import { Readable } from 'node:stream';
import { StreamableFile } from '@nestjs/common';
import { longAnswerTurns } from './long-answer-turns.js';
import { Slice } from '../time/turns.js';

const CHUNK_CHARS = 65_536;

/**
 * Streams a JSON response, generating it in time slices while it is sent.
 * @param pieces the parts of the text, in order. An error thrown before the first chunk is sent becomes an ordinary
 * error response. A later error can only abort the response, and clients then repeat the request. If a route already
 * knows that a requested block is corrupt, it must therefore throw before the first chunk.
 */
export function answerJson(pieces: Iterable<string>): StreamableFile {
  const stream: Readable = Readable.from(failingLater(inChunks(pieces, () => stream.destroyed)), { objectMode: false });
  return new StreamableFile(stream, { type: 'application/json; charset=utf-8' });
}

/**
 * Yields the JSON text of an object with the fields of `head`, followed by an array field whose items are generated
 * lazily.
 */
export function* textWithList(head: object, list: string, items: Iterable<Iterable<string>>): Generator<string> {
  yield `${JSON.stringify(head).slice(0, -1)},"${list}":[`;
  let separator = '';
  for (const item of items) {
    yield separator;
    yield* item;
    separator = ',';
  }
  yield ']}';
}

/** Lazily yields the JSON text of each value. */
export function* textsOf(values: Iterable<unknown>): Generator<[string]> {
  for (const value of values) yield [JSON.stringify(value)];
}

/**
 * Holds back all pieces until the whole text is generated, and yields empty strings in the meantime. Nothing is sent
 * before then, so an error at any point can still become an ordinary error response.
 */
export function* heldBack(pieces: Iterable<string>): Generator<string> {
  const held: string[] = [];
  for (const piece of pieces) {
    if (piece !== '') held.push(piece);
    yield '';
  }
  yield* held;
}

/**
 * Rethrows an error from `chunks` only after the chunks already written have been sent. Otherwise the client may not
 * even receive the HTTP status line, and the node would appear to be down.
 */
async function* failingLater(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  try {
    yield* chunks;
  } catch (error) {
    await longAnswerTurns.next();
    throw error;
  }
}

/**
 * Joins small pieces into chunks to save writes. Also yields to the event loop after each time slice, because a client
 * that reads quickly would otherwise keep the loop busy until the last piece.
 * @param isAbandoned reports whether the stream was destroyed. Checking it avoids spending time on a chunk that nobody
 * will read.
 */
async function* inChunks(pieces: Iterable<string>, isAbandoned: () => boolean): AsyncGenerator<Buffer> {
  const slice = new Slice();
  let chunk = '';
  for (const piece of pieces) {
    chunk += piece;
    if (slice.isOver) {
      await longAnswerTurns.next();
      if (isAbandoned()) return;
      slice.restart();
    }
    if (chunk.length < CHUNK_CHARS) continue;
    yield Buffer.from(chunk);
    chunk = '';
  }
  yield Buffer.from(chunk);
}
