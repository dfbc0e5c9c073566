import { X509Certificate } from 'node:crypto';
import type { PeerCertificate } from 'node:tls';
import { isNodeId } from '../../../base/config/node-id.js';

const EXPIRY_NOTICE_DAYS = 30;
const DAY_MS = 86_400_000;

/**
 * Returns the node id in a verified certificate, which is the common name of its subject. Returns undefined if the
 * common name is missing, repeated or not a valid node id.
 */
export function certifiedNodeId(certificate: PeerCertificate | undefined): string | undefined {
  // Node returns an array if there are several common names, although @types/node declares a string.
  const name: unknown = certificate?.subject?.CN;
  return typeof name === 'string' && isNodeId(name) ? name : undefined;
}

/** Returns a warning if the certificate has expired, expires soon or is not valid yet. */
export function expiryWarning(pem: string, nowMs: number): string | undefined {
  const { validFromDate, validToDate } = new X509Certificate(pem);
  const date = validToDate.toISOString().slice(0, 10);
  if (nowMs > validToDate.getTime()) return `our certificate expired on ${date}: other nodes refuse us`;
  if (nowMs < validFromDate.getTime())
    return 'our certificate is not valid yet by this clock: other nodes may refuse us';
  const days = Math.floor((validToDate.getTime() - nowMs) / DAY_MS);
  return days < EXPIRY_NOTICE_DAYS ? `our certificate expires on ${date}, in ${days} days` : undefined;
}
