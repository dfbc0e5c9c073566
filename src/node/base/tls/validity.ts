import type { X509Certificate } from 'node:crypto';

const EXPIRY_NOTICE_DAYS = 30;
const DAY_MS = 86_400_000;

/** Says why a certificate is outside its validity period, as the predicate of a sentence. */
export function whyInvalid({ validFromDate, validToDate }: X509Certificate, nowMs: number): string | undefined {
  if (nowMs > validToDate.getTime()) return `expired on ${dayOf(validToDate)}`;
  if (nowMs < validFromDate.getTime()) return `is not valid until ${validFromDate.toISOString()}`;
  return undefined;
}

/** Like whyInvalid(), but also reports a certificate that expires soon. */
export function expiryWarning(certificate: X509Certificate, nowMs: number): string | undefined {
  const days = Math.floor((certificate.validToDate.getTime() - nowMs) / DAY_MS);
  const notice = `expires on ${dayOf(certificate.validToDate)}, in ${days} ${days === 1 ? 'day' : 'days'}`;
  return whyInvalid(certificate, nowMs) ?? (days < EXPIRY_NOTICE_DAYS ? notice : undefined);
}

function dayOf(date: Date): string {
  return date.toISOString().slice(0, 10);
}
