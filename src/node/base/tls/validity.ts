import type { X509Certificate } from 'node:crypto';
import type { TlsIdentity } from '../config/node-config.js';
import { isIssuedBy, parseCertificates, subjectName } from '../config/x509.js';

const EXPIRY_NOTICE_DAYS = 30;
const DAY_MS = 86_400_000;

/** The values of either TLS section. Only the peers' section has authorities. */
export type TlsValues = TlsIdentity & { readonly ca?: string };

/** Returns the node's certificate, followed by the issuers that the other side needs in order to verify it. */
export function pathOf({ cert, ca }: TlsValues, nowMs: number): X509Certificate[] {
  const [own, ...sent] = parseCertificates(cert);
  if (own === undefined) return [];
  const validFirst = (all: X509Certificate[]): X509Certificate[] => [
    ...all.filter((each) => whyInvalid(each, nowMs) === undefined),
    ...all,
  ];
  // This is OpenSSL's order of preference.
  const issuers = [...validFirst(parseCertificates(ca ?? '')), ...validFirst(sent)];
  const path = [own];
  let last = own;
  while (!isRoot(last)) {
    const issuer = issuers.find((each) => !path.includes(each) && isIssuedBy([last], [each]));
    if (issuer === undefined) break;
    path.push(issuer);
    last = issuer;
  }
  // Authorities keep appending expired cross-certificates for old devices. Other HTTPS clients ignore them.
  const endsWithOldCross = ca === undefined && path.length > 2 && last.validToDate < own.validFromDate;
  return endsWithOldCross ? path.slice(0, -1) : path;
}

/** Says why the dates or the chain of `next` would lock out clients that accept `current`, or returns undefined. */
export function whyWorse(next: TlsValues, current: TlsValues, nowMs: number): string | undefined {
  const [own, ...issuers] = pathOf(next, nowMs);
  if (own === undefined) return undefined;
  // An authority must be removable even after our own certificate has expired.
  const ownReason = next.cert === current.cert ? undefined : whyInvalid(own, nowMs);
  if (ownReason !== undefined) return ownReason;
  const before = pathOf(current, nowMs);
  const validBefore = before.filter((each) => whyInvalid(each, nowMs) === undefined);
  for (const issuer of issuers) {
    const reason = whyInvalid(issuer, nowMs);
    // Clients that already manage without a valid copy of this issuer have their own.
    const isSpare =
      isIssuedBy(before, [issuer]) && !validBefore.some(({ publicKey }) => publicKey.equals(issuer.publicKey));
    if (reason !== undefined && !isSpare) return `depends on ${nameOf(issuer)}, which ${reason}`;
  }
  const omitted = issuers.length === 0 && validBefore.find((each) => !isRoot(each) && isIssuedBy([own], [each]));
  return omitted ? `comes without ${nameOf(omitted)}: append that certificate to the file` : undefined;
}

/** Returns a function that lists a section's expiring certificates and rootless authorities, without parsing again. */
export function warningsOf(section: string, values: TlsValues, loadedMs: number): (nowMs: number) => string[] {
  const path = pathOf(values, loadedMs);
  const all = parseCertificates(values.ca ?? '');
  const isIn = (list: X509Certificate[], { raw }: X509Certificate): boolean =>
    list.some((each) => each.raw.equals(raw));
  const isSuperseded = (old: X509Certificate): boolean =>
    all.some((each) => each.publicKey.equals(old.publicKey) && each.validToDate > old.validToDate);
  const others = all.filter((each) => !isIn(path, each) && !isSuperseded(each));
  const roots = all.filter(isRoot);
  const rootless = others
    .filter(
      (each) => !roots.some(({ publicKey }) => publicKey.equals(each.publicKey)) && !isIssuedBy([each, ...all], roots),
    )
    .map((each) => `${section}.ca: ${nameOf(each)} counts only together with its root: add the root, or remove both`);
  const expiring = (nowMs: number): string[] =>
    [...path, ...others].flatMap((each, index) => {
      const warning = expiryWarning(each, nowMs);
      if (warning === undefined) return [];
      const what = index === 0 ? 'a certificate' : nameOf(each);
      return `${section}.${isIn(all, each) ? 'ca' : 'cert'}: ${what} ${warning}; see docs/tls.md`;
    });
  return (nowMs) => [...rootless, ...expiring(nowMs)];
}

/** Says why a certificate is outside its validity period, as the predicate of a sentence. */
function whyInvalid({ validFromDate, validToDate }: X509Certificate, nowMs: number): string | undefined {
  if (nowMs > validToDate.getTime()) return `expired on ${dayOf(validToDate)}`;
  if (nowMs < validFromDate.getTime()) return `is not valid until ${validFromDate.toISOString()}`;
  return undefined;
}

/** Like whyInvalid(), but also reports a certificate that expires soon. */
export function expiryWarning(certificate: X509Certificate, nowMs: number): string | undefined {
  const leftMs = certificate.validToDate.getTime() - nowMs;
  const lifeMs = certificate.validToDate.getTime() - certificate.validFromDate.getTime();
  // Automatic renewal is usually due before the last third of a certificate's life.
  const isSoon = leftMs < Math.min(EXPIRY_NOTICE_DAYS * DAY_MS, lifeMs / 3);
  const days = Math.floor(leftMs / DAY_MS);
  const notice = `expires on ${dayOf(certificate.validToDate)}, in ${days} ${days === 1 ? 'day' : 'days'}`;
  return whyInvalid(certificate, nowMs) ?? (isSoon ? notice : undefined);
}

function dayOf(date: Date): string {
  return date.toISOString().slice(0, 10);
}

function isRoot(certificate: X509Certificate): boolean {
  return certificate.checkIssued(certificate);
}

function nameOf(authority: X509Certificate): string {
  return `the authority ${JSON.stringify(subjectName(authority) ?? authority.serialNumber)}`;
}
