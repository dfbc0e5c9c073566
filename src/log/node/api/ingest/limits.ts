import { HttpProblem } from '../../../../node/base/common/http/http-problem.js';

/** Applies before and after decompression. Vector's default batches have 10 MB. */
export const MAX_BODY_BYTES = 16 * 1024 * 1024;
/** Bounds the memory of a request's private lines, unless mempool.max_bytes is higher. Escapes and resources grow them. */
export const MAX_PRIVATE_BYTES = 4 * MAX_BODY_BYTES;
/** Fluent Bit's 2 MB hold tens of thousands of short lines. */
export const MAX_RECORDS = 50_000;
/** Bounds the memory of one decoded OTLP record, and of what surrounds the records. Two bytes can become an object. */
export const MAX_VALUES = 1_000_000;

export function checkRecordCount(records: number): void {
  if (records > MAX_RECORDS) throw tooLarge(`the request has more than ${MAX_RECORDS} records`);
}

export function tooLarge(reason: string): HttpProblem {
  return new HttpProblem(413, 'body-too-large', `${reason}; nothing was stored, so send smaller batches`);
}
