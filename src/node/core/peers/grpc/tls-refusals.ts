import type { Clock } from '../../../base/common/time/clock.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';

/** Maps the error codes of OpenSSL and Node to reasons for operators. In the reasons, "it" is the peer. */
const REASONS: readonly (readonly [pattern: RegExp, reason: string])[] = [
  [
    /DID_NOT_RETURN_A_CERTIFICATE|CERTIFICATE_REQUIRED|certificate required/i,
    'it presented no certificate: each node of this network needs one (`minichain certs`)',
  ],
  [/CERT_HAS_EXPIRED|certificate (has )?expired/i, 'its certificate has expired: make a new one (`minichain certs`)'],
  [/CERT_NOT_YET_VALID|not yet valid/i, 'its certificate is not valid yet: compare the clocks of both machines'],
  [
    /SELF_SIGNED|UNABLE_TO_|CERT_SIGNATURE_FAILURE|self.signed|unable to (verify|get)|unknown ca|signature failure/i,
    "its certificate is not from this network's authority: if you trust that node, add its root and issuing authorities to network.tls.ca (ca.crt) on this node",
  ],
  [
    /INVALID_PURPOSE|unsuitable|unsupported certificate/i,
    'its certificate is not meant for this use: it needs the key usages digitalSignature, serverAuth and clientAuth',
  ],
  // A client gets this generic error if the server rejects its certificate. In TLS 1.3 the client finishes its side of
  // the handshake before the server checks the certificate.
  [
    /^Failed to connect/,
    'it aborted the TLS handshake and may have rejected our certificate: check that its network.tls.ca (ca.crt) has our root authority; its log says why',
  ],
  [
    /HTTP_REQUEST|WRONG_VERSION_NUMBER|wrong version|packet length/i,
    'it does not speak TLS: set network.tls on all nodes of a network, or on none',
  ],
];

export const TLS_REASONS: readonly string[] = REASONS.map(([, reason]) => reason);

/** Returns a readable reason for a failed TLS handshake, or undefined if the error is unrelated to TLS. */
export function tlsReason(text: string): string | undefined {
  return REASONS.find(([pattern]) => pattern.test(text))?.[1];
}

/**
 * Logs inbound connections that fail the TLS handshake. Writes at most one line a minute per host, plus a count of the
 * rest.
 */
export class TlsRefusals {
  readonly #lines: LogLimiter;

  constructor(log: Logger, clock: Clock) {
    this.#lines = new LogLimiter(log, clock);
  }

  /** @param peer the remote host. */
  report(peer: string, reason: string, detail: string): void {
    const line = { level: 'warn', kind: 'failed TLS handshakes', host: peer, perHost: 1 } as const;
    this.#lines.write(line, { address: peer, reason, detail }, `Peer at ${peer} not accepted: ${reason}`);
  }
}
