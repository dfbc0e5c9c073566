import { X509Certificate, createPrivateKey, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { whyOpenToOthers } from '../../../common/private-file.js';
import { readOwnKey, type OwnKey } from '../../../consensus/private-key.js';
import type { TlsSection } from './node-config.js';
import { DEFAULT_NETWORK } from './schema.js';
import { whyUnreadable } from './wording.js';

const KEYS = ['ca', 'cert', 'key'] as const;
type TlsKey = (typeof KEYS)[number];

/**
 * A path setting longer than this is probably a private key that was pasted in place of its path, so it must not be
 * shown in messages. A P-256 key is 184 characters long.
 */
const MAX_PATH_CHARS = 150;

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * Reads the files of `[network.tls]` and checks that they belong together: the certificate must name this node, be
 * issued by the certificate authority and match the key. Adds every error to `problems` without showing any file's
 * content.
 * @param origin returns where a setting was given, for use in error messages. It returns undefined for a setting that
 * was not given.
 * @returns undefined if mTLS is off or a file cannot be used.
 */
export function readTls(
  paths: Partial<Record<TlsKey, string | undefined>>,
  nodeId: string | undefined,
  origin: (key: TlsKey) => string | undefined,
  problems: string[],
): TlsSection | undefined {
  const missing = KEYS.filter((key) => origin(key) === undefined);
  if (missing.length === KEYS.length) return undefined;
  if (missing.length > 0) {
    const present = KEYS.find((key) => origin(key) !== undefined)!;
    const verb = missing.length === 1 ? 'is' : 'are';
    problems.push(`${origin(present)}: set all of ca, cert and key, or none; ${missing.join(' and ')} ${verb} missing`);
  }
  const read = <T>(key: TlsKey, parse: (pem: string) => T): T | undefined => {
    const path = paths[key];
    if (path === undefined) return undefined;
    if (isContent(path, origin(key), problems)) return undefined;
    try {
      return parse(readFileSync(path, 'utf8'));
    } catch (error) {
      const reason = error instanceof UnusableFileError ? error.message : whyUnreadable(error);
      problems.push(`${origin(key)}: ${JSON.stringify(path)} ${reason}`);
      return undefined;
    }
  };
  const authorities = read('ca', readAuthorities);
  const chain = read('cert', readCertificates);
  const key = read('key', readKey);
  const own = chain?.[0];
  if (own !== undefined && nodeId !== undefined && subjectName(own) !== nodeId) {
    const name = subjectName(own) ?? 'no single name';
    problems.push(`${origin('cert')}: the certificate is for ${JSON.stringify(name)}, but this node is "${nodeId}"`);
  }
  if (own !== undefined && key !== undefined && !own.checkPrivateKey(key)) {
    problems.push(`${origin('key')}: is not the key of the certificate in network.tls.cert`);
  }
  if (chain !== undefined && authorities !== undefined && !isIssuedBy(chain, authorities)) {
    problems.push(`${origin('cert')}: the certificate was not issued by the authority in network.tls.ca`);
  }
  if (missing.length > 0 || !authorities || !chain || !key) return undefined;
  return { ca: toPem(authorities), cert: toPem(chain), key, keyFile: paths.key! };
}

/**
 * Reads the file named by `witness.key`. Adds any error to `problems` without showing the file's content.
 * @param origin where the setting was given, for messages.
 */
export function readWitnessKey(
  path: string | undefined,
  network: string | undefined,
  origin: string | undefined,
  problems: string[],
): OwnKey | undefined {
  if (path === undefined || isContent(path, origin, problems)) return undefined;
  const refuse = (reason: string): undefined => void problems.push(`${origin}: ${JSON.stringify(path)} ${reason}`);
  try {
    const key = readOwnKey(readFileSync(path, 'latin1'));
    if (typeof key === 'string') return refuse(`cannot be used: ${key}`);
    const reason = whyOpenToOthers(path);
    if (reason !== undefined) return refuse(`is not used, because ${reason}`);
    if (network !== DEFAULT_NETWORK) return key;
    // Reject the default network name. Two networks with that name can have the same genesis block, so a witness of
    // both would appear to sign two different blocks at one height.
    problems.push(`${origin}: needs a network with its own name: set network.name (is "${network}", as in all tests)`);
    return undefined;
  } catch (error) {
    return refuse(whyUnreadable(error));
  }
}

/** Reports whether a key was given instead of its path. If so, adds a problem that does not show the value. */
function isContent(path: string, origin: string | undefined, problems: string[]): boolean {
  const isKey = path.includes('-----BEGIN') || path.length > MAX_PATH_CHARS;
  if (isKey) problems.push(`${origin}: must be the path of a file, not its content`);
  return isKey;
}

/** The common name of a certificate's subject; undefined unless there is exactly one. */
export function subjectName(certificate: X509Certificate): string | undefined {
  const names = certificate.subject.split('\n').filter((line) => line.startsWith('CN='));
  return names.length === 1 ? names[0]!.slice('CN='.length) : undefined;
}

class UnusableFileError extends Error {}

function readCertificates(pem: string): X509Certificate[] {
  const blocks = pem.match(CERTIFICATE) ?? [];
  if (blocks.length === 0) throw new UnusableFileError('contains no certificate in PEM form');
  try {
    return blocks.map((block) => new X509Certificate(block));
  } catch {
    throw new UnusableFileError('contains a corrupt certificate');
  }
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

/**
 * Reports whether the first certificate in `chain` was issued by one of `authorities`, either directly or through the
 * other certificates in `chain`.
 */
function isIssuedBy(chain: readonly X509Certificate[], authorities: readonly X509Certificate[]): boolean {
  let current = chain[0]!;
  const intermediates = new Set(chain.slice(1));
  const issues = (issuer: X509Certificate): boolean => current.checkIssued(issuer) && current.verify(issuer.publicKey);
  for (;;) {
    if (authorities.some(issues)) return true;
    const next = [...intermediates].find(issues);
    if (next === undefined) return false;
    intermediates.delete(next);
    current = next;
  }
}

function toPem(certificates: readonly X509Certificate[]): string {
  return certificates.map(String).join('');
}
