import { X509Certificate, type KeyObject } from 'node:crypto';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * Parses the complete certificates in a PEM text, and ignores any other text.
 * @throws Error if one is corrupt.
 */
export function parseCertificates(pem: string): X509Certificate[] {
  return (pem.match(CERTIFICATE) ?? []).map((block) => new X509Certificate(block));
}

/** Reports whether a PEM text contains a part of a certificate that parseCertificates() would ignore. */
export function hasDamagedCertificate(pem: string): boolean {
  return /(BEGIN|END) CERTIFICATE-/.test(pem.replace(CERTIFICATE, ''));
}

export function pemOfKey(key: KeyObject): Buffer {
  return Buffer.from(key.export({ type: 'pkcs8', format: 'pem' }));
}

/** The common name of a certificate's subject; undefined unless there is exactly one. */
export function subjectName(certificate: X509Certificate): string | undefined {
  // Node.js returns undefined for an empty subject.
  const names = (certificate.subject || '').split('\n').filter((line) => line.startsWith('CN='));
  return names.length === 1 ? names[0]!.slice('CN='.length) : undefined;
}

/**
 * Reports whether the first certificate in `chain` was issued by one of `authorities`, either directly or through the
 * other certificates in `chain`.
 */
export function isIssuedBy(chain: readonly X509Certificate[], authorities: readonly X509Certificate[]): boolean {
  const [own] = chain;
  if (own === undefined) return false;
  let current = own;
  const intermediates = new Set(chain.slice(1).filter(({ ca }) => ca));
  const issues = (issuer: X509Certificate): boolean => current.checkIssued(issuer) && current.verify(issuer.publicKey);
  for (;;) {
    if (authorities.some(issues)) return true;
    const next = [...intermediates].find(issues);
    if (next === undefined) return false;
    intermediates.delete(next);
    current = next;
  }
}
