import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Trust } from '../../../client/http/node-fetch.js';
import { hasCertificate } from '../../../client/http/transport.js';
import { CliError, EXIT } from '../exit.js';
import { printable } from '../output/format.js';

/**
 * Trusts the authorities in a file instead of the public ones. An issuing authority counts without its root, as in curl.
 * @param origin the option or variable that names the file.
 * @throws CliError (usage)
 */
export function trustAuthority(path: string, origin: string): Trust {
  return { ca: readCertificates(path, origin), allowPartialTrustChain: true };
}

/**
 * Trusts only the certificate that a local node is configured with. That identifies the node, so the certificate need
 * not list the loopback address.
 * @throws CliError (usage)
 */
export function trustOwnNode(certPath: string): Trust {
  const leaf = new X509Certificate(readCertificates(certPath, 'http.tls.cert'));
  return { ca: leaf.toString(), allowPartialTrustChain: true, checkServerIdentity: () => undefined };
}

function readCertificates(path: string, origin: string): string {
  if (path.includes('-----BEGIN')) throw new CliError(`${origin}: give the file's name, not its contents`, EXIT.usage);
  const unusable = (problem: string): CliError =>
    new CliError(`${origin}: ${printable(path)} ${problem}: name a certificate file in PEM format`, EXIT.usage);
  let pem: string;
  try {
    pem = readFileSync(path, 'utf8');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw unusable(code === 'ENOENT' ? 'does not exist' : `cannot be read (${code})`);
  }
  if (!hasCertificate(pem)) throw unusable('contains no certificate');
  return pem;
}
