import { ignoringErrors } from '../../common/ignoring-errors.js';
import type { Fetch } from './http.js';
import { MinichainError } from '../minichain-error.js';
import { defaultFetch, nodeFetch } from './node-fetch.js';
import type { ClientOptions } from './nodes.js';

/**
 * Chooses the function that sends a client's requests.
 * @throws MinichainError `bad-ca`
 */
export function transportOf({ ca, fetch }: ClientOptions): Fetch {
  if (ca === undefined) return fetch ?? defaultFetch;
  if (fetch !== undefined) throw badCa('`ca` has no effect on your own `fetch`: give only one of the two');
  if (globalThis.process?.getBuiltinModule === undefined) {
    throw badCa('`ca` needs Node.js: in a browser, add the authority to its certificate store');
  }
  if (typeof ca !== 'string' && (ca as Uint8Array | null)?.byteLength === undefined) {
    throw badCa('`ca` must be the contents of one PEM file, as a string or as bytes');
  }
  const pem = typeof ca === 'string' ? ca : new TextDecoder().decode(ca);
  if (!hasCertificate(pem)) throw badCa('`ca` contains no certificate: pass the contents of a PEM file, not its name');
  return (address, init) => nodeFetch(address, init, { ca: pem });
}

/** Node.js silently ignores an authority that it cannot parse, and then trusts no server. */
export function hasCertificate(pem: string): boolean {
  const { X509Certificate } = globalThis.process.getBuiltinModule('node:crypto');
  return ignoringErrors(() => new X509Certificate(pem).raw.length > 0) ?? false;
}

function badCa(detail: string): MinichainError {
  return new MinichainError({ code: 'bad-ca', detail });
}
