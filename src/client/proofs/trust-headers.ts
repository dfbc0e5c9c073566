import { parseHeaderFile } from '../../consensus/proofs/work/header-file.js';
import {
  trustHeaders as trust,
  type HeaderSource,
  type TrustedHeaders,
} from '../../consensus/proofs/work/trusted-headers.js';
import { checkArgument } from '../arguments.js';

/**
 * Links headers that you trust into a chain. Each source is a result of `allHeaders` or `headerFile`, and the sources
 * may come from different nodes.
 * @throws ProofError
 */
export function trustHeaders(sources: readonly (HeaderSource | Uint8Array)[]): TrustedHeaders {
  checkArgument('sources', sources, 'an array');
  for (const [at, source] of sources.entries())
    checkArgument(`sources[${at}]`, source, 'a Uint8Array', 'a result of allHeaders');
  // Use `ArrayBuffer.isView`, because `instanceof` fails for bytes from another realm, such as those that `readFile`
  // returns in Jest.
  return trust(sources.map((source) => (ArrayBuffer.isView(source) ? parseHeaderFile(source) : source)));
}
