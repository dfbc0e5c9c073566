import { createPrivateKey } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createAuthority, issueNodeCertificate, type Issued, type Validity } from '../../src/cli/certs/issue.js';
import type { TlsSection } from '../../src/node/base/config/node-config.js';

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
  private constructor(readonly authority: Issued) {}

  static async create(): Promise<TestAuthority> {
    return new TestAuthority(await createAuthority('test CA', validFor(-10, 1_000)));
  }

  issue(nodeId: string, validity: Validity = validFor(-1, 1)): Promise<Issued> {
    return issueNodeCertificate(this.authority, nodeId, [], validity);
  }

  async section(nodeId: string, validity?: Validity): Promise<TlsSection> {
    const { cert, key } = await this.issue(nodeId, validity);
    return { ca: this.authority.cert, cert, key: createPrivateKey(key), paths: {} };
  }

  /** Writes an HTTPS certificate for `hosts`, its key and the authority's certificate, and returns their paths. */
  async hostFiles(
    directory: string,
    hosts: readonly string[] = ['localhost', '127.0.0.1', '::1'],
    validity: Validity = validFor(-1, 90),
  ): Promise<{ readonly ca: string; readonly cert: string; readonly key: string }> {
    const { cert, key } = await issueNodeCertificate(this.authority, 'https', hosts, validity);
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
