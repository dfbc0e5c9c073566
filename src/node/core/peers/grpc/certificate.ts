import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, PeerCertificate } from 'node:tls';
import { isNodeId } from '../../../base/config/node-id.js';

/**
 * Returns the node id in a verified certificate, which is the common name of its subject. Returns undefined if the
 * common name is missing, repeated or not a valid node id.
 */
export function certifiedNodeId(certificate: PeerCertificate | undefined): string | undefined {
  // Node returns an array if there are several common names, although @types/node declares a string.
  const name: unknown = certificate?.subject?.CN;
  return typeof name === 'string' && isNodeId(name) ? name : undefined;
}

/** Returns a peer's certificate, followed by its issuers. */
export function chainOf(certificate: Partial<DetailedPeerCertificate>): X509Certificate[] {
  const chain = new Set<Buffer>();
  let next: Partial<DetailedPeerCertificate> | undefined = certificate;
  // A root certificate is its own issuer.
  while (next?.raw !== undefined && !chain.has(next.raw)) {
    chain.add(next.raw);
    next = next.issuerCertificate;
  }
  return Array.from(chain, (raw) => new X509Certificate(raw));
}
