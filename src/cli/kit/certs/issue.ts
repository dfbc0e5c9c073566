import 'reflect-metadata'; // Must be loaded before @peculiar/x509.
import type { webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const { digitalSignature, keyCertSign, cRLSign } = x509.KeyUsageFlags;
const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
/** The common name of HTTPS certificates. It is not a valid node id, so their holders cannot pose as peers. */
export const HTTPS_NAME = 'minichain REST';
const LOOPBACK = ['localhost', '127.0.0.1', '::1'];
/**
 * Matches the DNS names that are valid in a certificate. Some node ids do not match, such as those with underscores.
 */
const DNS_NAME = /^(?!\d+$)[A-Za-z0-9-]{1,63}(\.[A-Za-z0-9-]{1,63})*$/;

interface Subject {
  readonly commonName: string;
  readonly hosts: readonly string[];
  readonly usages: readonly x509.ExtendedKeyUsage[];
}

export interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

/** A certificate and its private key, both PEM. */
export interface Issued {
  readonly cert: string;
  readonly key: string;
}

export async function createAuthority(name: string, validity: Validity): Promise<Issued> {
  const keys = await createKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [name] }],
    ...validity,
    keys,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(keyCertSign | cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cert: pem(certificate), key: await exportKey(keys) };
}

/**
 * Issues a node certificate for both client and server use. The common name is the node id, which other nodes check.
 * `hosts` lists DNS names and IP addresses. Clients that are not nodes compare these with the host that they dialled.
 */
export function issueNodeCertificate(
  authority: Issued,
  nodeId: string,
  hosts: readonly string[],
  validity: Validity,
): Promise<Issued> {
  const names = [...(DNS_NAME.test(nodeId) ? [nodeId] : []), ...hosts];
  return issue(authority, { commonName: nodeId, hosts: names, usages: [serverAuth, clientAuth] }, validity);
}

/** Issues a certificate for REST. It also covers loopback, where health checks and local commands connect. */
export function issueHttpsCertificate(
  authority: Issued,
  hosts: readonly string[],
  validity: Validity,
): Promise<Issued> {
  return issue(authority, { commonName: HTTPS_NAME, hosts: [...hosts, ...LOOPBACK], usages: [serverAuth] }, validity);
}

/** Returns the DNS names and IP addresses in a PEM certificate. */
export function hostsOf(cert: string): string[] {
  const names = new x509.X509Certificate(cert).getExtension(x509.SubjectAlternativeNameExtension)?.names.items ?? [];
  return names.filter(({ type }) => type === 'dns' || type === 'ip').map(({ value }) => value);
}

async function issue(authority: Issued, { commonName, hosts, usages }: Subject, validity: Validity): Promise<Issued> {
  const issuer = new x509.X509Certificate(authority.cert);
  const signingKey = await importKey(authority.key);
  const keys = await createKeys();
  const names = [...new Set(hosts)];
  const certificate = await x509.X509CertificateGenerator.create({
    subject: [{ CN: [commonName] }],
    issuer: issuer.subjectName,
    ...validity,
    publicKey: keys.publicKey,
    signingKey,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([...usages]),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
      ...(names.length === 0
        ? []
        : [
            new x509.SubjectAlternativeNameExtension(
              names.map((value) => ({ type: isIP(value) > 0 ? 'ip' : 'dns', value })),
            ),
          ]),
    ],
  });
  return { cert: pem(certificate), key: await exportKey(keys) };
}

function createKeys(): Promise<webcrypto.CryptoKeyPair> {
  return crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

async function exportKey({ privateKey }: webcrypto.CryptoKeyPair): Promise<string> {
  return `${x509.PemConverter.encode(await crypto.subtle.exportKey('pkcs8', privateKey), 'PRIVATE KEY')}\n`;
}

function importKey(key: string): Promise<webcrypto.CryptoKey> {
  return crypto.subtle.importKey('pkcs8', x509.PemConverter.decodeFirst(key), ALGORITHM, false, ['sign']);
}

function pem(certificate: x509.X509Certificate): string {
  return `${certificate.toString('pem')}\n`;
}
