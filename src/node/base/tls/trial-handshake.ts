import { duplexPair } from 'node:stream';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { pemOfKey } from '../config/x509.js';
import { pathOf, type TlsValues } from './validity.js';

/** Dates are checked separately, with the node's clock. */
const DATE_ERRORS: ReadonlySet<string> = new Set(['CERT_HAS_EXPIRED', 'CERT_NOT_YET_VALID']);

/** Says why the other side of a connection would reject this certificate, or returns undefined. */
export async function whyRejected(values: TlsValues, nowMs: number): Promise<string | undefined> {
  const code = await handshake(values, nowMs).catch((error: NodeJS.ErrnoException) => error.code ?? error.message);
  if (code === undefined) return undefined;
  if (code === 'INVALID_PURPOSE') {
    const usages = values.ca === undefined ? ' and serverAuth' : ', serverAuth and clientAuth';
    return `lacks a key usage, or its authority does: ask for one with digitalSignature${usages}`;
  }
  if (values.ca !== undefined && /^UNABLE_TO_GET_ISSUER|^SELF_SIGNED/.test(code)) {
    return 'does not lead to a root: add the root, and any authorities in between, to network.tls.ca';
  }
  return `fails a TLS handshake (${code}): ask its authority for another`;
}

/** Connects the node to itself in memory, so that OpenSSL applies all its rules. Returns the code of a broken rule. */
async function handshake(values: TlsValues, nowMs: number): Promise<string | undefined> {
  const isMutual = values.ca !== undefined;
  const options = {
    cert: values.cert,
    key: pemOfKey(values.key),
    // The authorities of HTTPS clients are unknown, so assume that they trust the end of the chain.
    ca: values.ca ?? String(pathOf(values, nowMs).at(-1)),
    allowPartialTrustChain: !isMutual,
    rejectUnauthorized: false,
  };
  const [near, far] = duplexPair();
  try {
    const verifiers = await new Promise<TLSSocket[]>((resolve, reject) => {
      const client = connect({ ...options, socket: near, checkServerIdentity: () => undefined }).on('error', reject);
      createServer({ ...options, requestCert: isMutual })
        .on('secureConnection', (server) => {
          server.on('error', reject);
          resolve(isMutual ? [client, server] : [client]);
        })
        .on('tlsClientError', reject)
        .emit('connection', far);
    });
    return verifiers
      .flatMap(({ authorized, authorizationError }) => (authorized ? [] : String(authorizationError)))
      .find((code) => !DATE_ERRORS.has(code));
  } finally {
    near.destroy();
    far.destroy();
  }
}
