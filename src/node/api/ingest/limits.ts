import { HttpProblem } from '../../base/common/http-problem.js';

/** Applies before and after decompression. Escaping can make a body six times as long, which the default mempool holds. */
export const MAX_BODY_BYTES = 8 * 1024 * 1024;
/** The OpenTelemetry Collector, which has the largest default batches, sends 8,192. */
export const MAX_RECORDS = 20_000;
/** Bounds the memory of a decoded OTLP request, in which a value of two bytes becomes an object. */
export const MAX_VALUES = 1_000_000;
/** Bounds the recursion of the parsers. */
export const MAX_DEPTH = 512;

export function checkRecordCount(records: number): void {
  if (records > MAX_RECORDS) throw tooLarge(`the request has more than ${MAX_RECORDS} records`);
}

export function tooLarge(reason: string): HttpProblem {
  return new HttpProblem(413, 'body-too-large', `${reason}; nothing was stored, so send smaller batches`);
}
