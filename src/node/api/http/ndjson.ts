import type { FastifyRequest } from 'fastify';
import { isSeveralObjects } from '../../../common/text/json-text.js';
import { FORMAT_ADVICE, splitLines } from '../../../common/files/line-splitter.js';
import { MAX_DATA_BYTES } from '../../../consensus/data-field.js';
import { HttpProblem } from '../../base/common/http/http-problem.js';
import { mediaTypeOf } from '../../base/common/http/media-type.js';
import { operationOf } from '../../base/common/http/operation.js';
import { MAX_POSTED_ENTRIES } from '../../core/mempool/rest/entry-input.js';

export const NDJSON_MEDIA_TYPE = 'application/x-ndjson';

export const NDJSON_CONTENT = {
  schema: {
    type: 'string',
    description: `Up to ${MAX_POSTED_ENTRIES} lines. Each line that is not empty is the text of one entry, unchanged. All are stored or none, and an error names its \`line\`.`,
    example: '{"key":"shipment/4711","event":"packed"}\n{"key":"shipment/4711","event":"sent"}\n',
  },
};

/** Whether the request declares NDJSON, and its route accepts that. */
export function isNdjson(request: FastifyRequest): boolean {
  return mediaTypeOf(request) === NDJSON_MEDIA_TYPE && operationOf(request)?.body === 'entries';
}

/**
 * Converts lines to the equivalent JSON body of POST /blocks.
 * @throws HttpProblem for the first line that cannot be an entry.
 */
export function parseNdjson(body: Buffer): { readonly data: string[] } {
  const data: string[] = [];
  for (const line of splitLines(body, MAX_DATA_BYTES)) {
    const refusal = (status: number, code: string, reason: string): HttpProblem =>
      new HttpProblem(status, code, `line ${line.number} ${reason}; nothing was stored`, {}, { line: line.number });
    if (line.number > MAX_POSTED_ENTRIES) {
      throw refusal(413, 'too-many-lines', `exceeds the limit of ${MAX_POSTED_ENTRIES} lines: send several requests`);
    }
    if (line.kind === 'too-long') throw refusal(413, 'bad-txn-data-length', `has more than ${MAX_DATA_BYTES} bytes`);
    if (line.kind === 'invalid-utf8') throw refusal(400, 'invalid-utf8', 'is not valid UTF-8');
    if (line.kind === 'utf16') throw refusal(400, 'invalid-utf8', FORMAT_ADVICE[line.kind]);
    if (line.kind === 'cr-endings') throw refusal(400, 'invalid-request', FORMAT_ADVICE[line.kind]);
    if (line.kind !== 'text') continue;
    if (isSeveralObjects(line.text)) {
      throw refusal(
        400,
        'invalid-request',
        'has several JSON objects: send one per line (with curl, use --data-binary instead of -d)',
      );
    }
    data.push(line.text);
  }
  if (data.length === 0) throw new HttpProblem(400, 'invalid-request', 'the body is empty: send one entry per line');
  return { data };
}
