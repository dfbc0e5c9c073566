import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import type { TlsIdentity, TlsPaths, TlsSection } from './node-config.js';
import { isContent, whyUnreadable } from './wording.js';
import { hasDamagedCertificate, isIssuedBy, parseCertificates, pemOfKey, subjectName } from './x509.js';

type TlsKey = keyof TlsPaths;

/** The settings of `[network.tls]` or `[http.tls]`. */
export interface TlsSource {
  readonly paths: TlsPaths;
  /** Returns where a setting was given, for use in error messages, or undefined if it was not given. */
  readonly origin: (key: TlsKey) => string | undefined;
  /** Whether a running node reads the files again. Another program may then be writing them. */
  readonly isReload?: boolean;
}

/**
 * Reads the files of `[http.tls]`. Adds every error to `problems` without showing any file's content.
 * @returns undefined if HTTPS is off or a file cannot be used.
 */
export function readHttpTls(source: TlsSource, problems: string[]): TlsIdentity | undefined {
  reportMissing(source, ['cert', 'key'], 'set both cert and key, or neither', problems);
  return readIdentity(source, 'http.tls', readFile(source, 'cert', readCertificates, problems), problems);
}

/**
 * Reads the files of `[network.tls]` and checks that they belong together: the certificate must name this node, be
 * issued by the certificate authority and match the key. Adds every error to `problems` without showing any file's
 * content.
 * @returns undefined if mTLS is off or a file cannot be used.
 */
export function readPeerTls(source: TlsSource, nodeId: string | undefined, problems: string[]): TlsSection | undefined {
  const { origin } = source;
  reportMissing(source, ['ca', 'cert', 'key'], 'set all of ca, cert and key, or none', problems);
  const authorities = readFile(source, 'ca', readAuthorities, problems);
  const chain = readFile(source, 'cert', readCertificates, problems);
  const own = chain?.[0];
  if (own !== undefined && nodeId !== undefined && subjectName(own) !== nodeId) {
    const name = subjectName(own) ?? 'no single name';
    problems.push(`${origin('cert')}: the certificate is for ${JSON.stringify(name)}, but this node is "${nodeId}"`);
  }
  const identity = readIdentity(source, 'network.tls', chain, problems);
  if (chain !== undefined && authorities !== undefined && !isIssuedBy(chain, authorities)) {
    problems.push(
      `${origin('cert')}: the certificate was not issued by the authority in network.tls.ca: add its root there, and append any intermediate authorities to the certificate`,
    );
  }
  return authorities && identity && { ...identity, ca: toPem(authorities) };
}

function reportMissing({ origin }: TlsSource, keys: readonly TlsKey[], rule: string, problems: string[]): void {
  const present = keys.find((key) => origin(key) !== undefined);
  const missing = keys.filter((key) => origin(key) === undefined);
  if (present === undefined || missing.length === 0) return;
  problems.push(`${origin(present)}: ${rule}; ${missing.join(' and ')} ${missing.length === 1 ? 'is' : 'are'} missing`);
}

/** Reads the key, and checks that TLS can use it with the certificate `chain`. */
function readIdentity(
  source: TlsSource,
  section: string,
  chain: readonly X509Certificate[] | undefined,
  problems: string[],
): TlsIdentity | undefined {
  const key = readFile(source, 'key', readKey, problems);
  if (chain?.[0] === undefined || key === undefined) return undefined;
  if (!chain[0].checkPrivateKey(key)) {
    problems.push(`${source.origin('key')}: is not the key of the certificate in ${section}.cert`);
    return undefined;
  }
  const cert = toPem(chain);
  try {
    // OpenSSL has rules of its own, such as a minimum key size.
    createSecureContext({ cert, key: pemOfKey(key) });
  } catch (error) {
    problems.push(`${source.origin('cert')}: TLS cannot use this certificate (${(error as Error).message})`);
    return undefined;
  }
  return { cert, key, paths: source.paths };
}

function readFile<T>(
  { paths, origin, isReload }: TlsSource,
  key: TlsKey,
  parse: (pem: string) => T,
  problems: string[],
): T | undefined {
  const path = paths[key];
  if (path === undefined) return undefined;
  if (isContent(path, origin(key), problems)) return undefined;
  try {
    return parse(isReload ? reread(path) : readFileSync(path, 'utf8'));
  } catch (error) {
    const reason = error instanceof UnusableFileError ? error.message : whyUnreadable(error);
    problems.push(`${origin(key)}: ${JSON.stringify(path)} ${reason}`);
    return undefined;
  }
}

class UnusableFileError extends Error {}

function reread(path: string): string {
  // Reading a pipe a second time would block the node.
  if (!statSync(path).isFile()) throw new UnusableFileError('is not a regular file');
  const pem = readFileSync(path, 'utf8');
  // In a list of authorities, skipping a damaged certificate would disconnect a company.
  if (hasDamagedCertificate(pem)) throw new UnusableFileError('contains an incomplete certificate');
  return pem;
}

function readCertificates(pem: string): X509Certificate[] {
  let certificates: X509Certificate[];
  try {
    certificates = parseCertificates(pem);
  } catch {
    throw new UnusableFileError('contains a corrupt certificate');
  }
  if (certificates.length === 0) throw new UnusableFileError('contains no certificate in PEM form');
  return certificates;
}

function readAuthorities(pem: string): X509Certificate[] {
  const certificates = readCertificates(pem);
  if (certificates.every(({ ca }) => ca)) return certificates;
  throw new UnusableFileError("contains a certificate that is not an authority's");
}

function readKey(pem: string): KeyObject {
  if (/-----BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED/.test(pem)) {
    throw new UnusableFileError('is protected by a passphrase, which a node cannot enter');
  }
  try {
    return createPrivateKey(pem);
  } catch {
    throw new UnusableFileError('is not a private key in PEM form');
  }
}

function toPem(certificates: readonly X509Certificate[]): string {
  return certificates.map(String).join('');
}
