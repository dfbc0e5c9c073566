import 'reflect-metadata'; // Must be loaded before @peculiar/x509.
import { KeyObject, createPrivateKey } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BasicConstraintsExtension, X509CertificateGenerator } from '@peculiar/x509';
import {
  createAuthority,
  issueHttpsCertificate,
  issueNodeCertificate,
  type Issued,
  type Validity,
} from '../../src/cli/kit/certs/issue.js';
import type { TlsSection } from '../../src/node/base/config/node-config.js';
import { pemOfKey } from '../../src/node/base/config/x509.js';

const DAY_MS = 86_400_000;

/** Returns a validity period from `fromDays` to `toDays` days after now. */
export function validFor(fromDays: number, toDays: number): Validity {
  const at = (days: number): Date => new Date(Date.now() + days * DAY_MS);
  return { notBefore: at(fromDays), notAfter: at(toDays) };
}

function write(directory: string, name: string, text: string): string {
  const path = join(directory, name);
  mkdirSync(directory, { recursive: true });
  writeFileSync(path, text, { mode: 0o600 });
  return path;
}

/** A certificate authority for tests that issues any certificate requested. */
export class TestAuthority {
  private constructor(
    readonly authority: Issued,
    readonly intermediate?: Issued,
  ) {}

  static async create(): Promise<TestAuthority> {
    return new TestAuthority(await createAuthority('test CA', validFor(-10, 1_000)));
  }

  /** Creates a root that issues node certificates through an intermediate, as a company's own authority would. */
  static async withIntermediate(): Promise<TestAuthority> {
    const signingAlgorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
    const rootKeys = await crypto.subtle.generateKey(signingAlgorithm, true, ['sign', 'verify']);
    const otherKeys = await crypto.subtle.generateKey(signingAlgorithm, true, ['sign', 'verify']);
    const certify = async (subject: string, { publicKey, privateKey }: typeof rootKeys): Promise<Issued> => {
      const certificate = await X509CertificateGenerator.create({
        subject,
        issuer: 'CN=root',
        ...validFor(-10, 1_000),
        publicKey,
        signingKey: rootKeys.privateKey,
        signingAlgorithm,
        extensions: [new BasicConstraintsExtension(true)],
      });
      return { cert: `${certificate.toString('pem')}\n`, key: String(pemOfKey(KeyObject.from(privateKey))) };
    };
    return new TestAuthority(await certify('CN=root', rootKeys), await certify('CN=intermediate', otherKeys));
  }

  async issue(nodeId: string, validity: Validity = validFor(-1, 90)): Promise<Issued> {
    const { cert, key } = await issueNodeCertificate(this.intermediate ?? this.authority, nodeId, [], validity);
    return { cert: cert + (this.intermediate?.cert ?? ''), key };
  }

  async section(nodeId: string, validity?: Validity): Promise<TlsSection> {
    const { cert, key } = await this.issue(nodeId, validity);
    return { ca: this.authority.cert, cert, key: createPrivateKey(key), paths: {} };
  }

  /** Writes an HTTPS certificate for loopback and `hosts`, its key and its authority, and returns their paths. */
  async hostFiles(
    directory: string,
    hosts: readonly string[] = [],
    validity: Validity = validFor(-1, 90),
  ): Promise<{ readonly ca: string; readonly cert: string; readonly key: string }> {
    const { cert, key } = await issueHttpsCertificate(this.authority, hosts, validity);
    return {
      ca: write(directory, 'https-ca.crt', this.authority.cert),
      cert: write(directory, 'https.crt', cert),
      key: write(directory, 'https.key', key),
    };
  }

  /** Writes one node's TLS files and returns the NodeProcess settings that point to them. */
  async settings(directory: string, nodeId: string, validity?: Validity): Promise<Record<string, string>> {
    const { cert, key } = await this.issue(nodeId, validity);
    return {
      NETWORK_TLS_CA: write(directory, 'ca.crt', this.authority.cert),
      NETWORK_TLS_CERT: write(directory, 'node.crt', cert),
      NETWORK_TLS_KEY: write(directory, 'node.key', key),
    };
  }
}
