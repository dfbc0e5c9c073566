import { HEADER_BYTES } from '../../header.js';
import { rejectErrorResponse, parseJsonProof } from './json-proof.js';
import { plainText } from '../plain-text.js';
import { ProofError } from '../proof-error.js';
import type { HeaderSource } from './trusted-headers.js';

const HEADER_DIGITS = HEADER_BYTES * 2;
const WANTED = 'a page of GET /headers, a proof as JSON, or headers of 80 bytes from the genesis on';

/**
 * Reads a file that contains headers. It may be a page of GET /headers, a JSON proof, or the concatenated headers from
 * the genesis on. Concatenated headers may be raw bytes or hex digits.
 * @throws ProofError `format`, `rules`.
 */
export function parseHeaderFile(file: Uint8Array): HeaderSource {
  const bytes = plainText(file);
  if (/^\s*\{/.test(bytes.subarray(0, 100).toString('latin1'))) return fromJson(bytes.toString('utf8'));
  const isText = /^[0-9a-f\s]+$/i.test(bytes.subarray(0, 1_024).toString('latin1'));
  const raw = isText ? fromDigits(bytes.toString('latin1').replace(/\s+/g, '')) : bytes;
  if (raw === undefined || raw.length === 0 || raw.length % HEADER_BYTES !== 0) {
    throw new ProofError('format', `it has no complete headers: expected ${WANTED}`);
  }
  const count = raw.length / HEADER_BYTES;
  const headers = Array.from({ length: count }, (_, at) => raw.subarray(at * HEADER_BYTES, (at + 1) * HEADER_BYTES));
  return { from: 0, headers, network: undefined };
}

function fromJson(text: string): HeaderSource {
  let page: { readonly proof?: unknown; readonly from?: unknown; readonly headers?: unknown };
  try {
    page = JSON.parse(text) as typeof page;
  } catch (error) {
    throw new ProofError('format', `it is not valid JSON: ${(error as Error).message}`);
  }
  if (page.proof !== undefined) {
    const { anchor, headers, network } = parseJsonProof(text);
    return { from: anchor.height + 1, headers: headers.map((hex) => Buffer.from(hex, 'hex')), network };
  }
  rejectErrorResponse(page);
  const { from, headers } = page;
  if (!Number.isSafeInteger(from) || (from as number) < 0 || !Array.isArray(headers)) {
    throw new ProofError('format', 'it is neither a page of GET /headers nor a proof');
  }
  return { from: from as number, headers: headers.map(headerOf), network: undefined };
}

function headerOf(hex: unknown, at: number): Buffer {
  const header = typeof hex === 'string' && hex.length === HEADER_DIGITS ? fromDigits(hex) : undefined;
  if (header !== undefined) return header;
  throw new ProofError('format', `headers[${at}] must be ${HEADER_BYTES} bytes as hex digits`);
}

/** Decodes hex strictly. Buffer.from silently drops a trailing half byte and everything after an invalid character. */
function fromDigits(hex: string): Buffer | undefined {
  return hex.length % 2 === 0 && /^[0-9a-f]*$/i.test(hex) ? Buffer.from(hex, 'hex') : undefined;
}
