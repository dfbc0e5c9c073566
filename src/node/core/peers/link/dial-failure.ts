import { connect } from 'node:tls';
import { parseAddress } from '../../../base/config/address.js';
import { DialledSockets } from './dialled-sockets.js';
import { TLS_REASONS, tlsReason } from './tls-refusals.js';

const TLS_PROBE_TIMEOUT_MS = 2_000;
const SPEAKS_TLS =
  "it uses TLS, but this node does not: create a certificate from that network's authority with `minichain certs`, and set network.tls";
const NOT_A_NODE =
  'no minichain node answers there: give the port for other nodes (node.p2p_port, by default 9091), not the REST port';

/** Maps the error texts of grpc-js to readable reasons. */
const REASONS: readonly (readonly [pattern: RegExp, reason: string])[] = [
  [
    /^Protocol error|^Received (RST_STREAM with code 0|HTTP status code|message larger)|does not implement the method/,
    NOT_A_NODE,
  ],
  [/ECONNREFUSED/, 'no node runs there (ECONNREFUSED)'],
  [/^Name resolution failed|ENOTFOUND|EAI_AGAIN/, 'no such host name'],
  [/EHOSTUNREACH|ENETUNREACH/, 'no way to this host'],
  [/^Failed to connect|ECONNRESET|socket disconnected|Socket closed/, 'the connection was closed immediately'],
];
const FOR_OPERATORS: ReadonlySet<string> = new Set([SPEAKS_TLS, NOT_A_NODE, ...TLS_REASONS]);

/** Reports whether the reason is a misconfiguration on either side, which persists until an operator corrects it. */
export function isForOperators(reason: string): boolean {
  return FOR_OPERATORS.has(reason);
}

/**
 * Returns a readable reason for a dial that failed before the first message. An unrecognised text is returned
 * unchanged.
 * @param details the error text of grpc-js.
 */
export async function explainDialFailure(address: string, details: string, hasTls: boolean): Promise<string> {
  const cause = /Last error: (?:Error: )?([^]*?)(?: \([^()]*Z\))?\. Resolution note/.exec(details)?.[1]?.trim();
  // A TLS server silently closes an unencrypted connection, but servers also do that for other reasons. Try a TLS
  // handshake to find out whether this server requires TLS.
  if (!hasTls && cause?.startsWith('Failed to connect') && (await speaksTls(address))) return SPEAKS_TLS;
  const text = cause ?? details;
  const reason = hasTls && cause !== undefined ? tlsReason(cause) : undefined;
  return reason ?? REASONS.find(([pattern]) => pattern.test(text))?.[1] ?? text;
}

/** Reports whether the server responds to a TLS handshake, even if only to reject it. */
async function speaksTls(address: string): Promise<boolean> {
  const { host, port } = parseAddress(address)!;
  const sockets = new DialledSockets();
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), TLS_PROBE_TIMEOUT_MS).unref();
  // Nothing is sent to the server, so its certificate does not matter.
  const options = { host, port, rejectUnauthorized: false, ALPNProtocols: ['h2'] };
  sockets.collect(() =>
    connect(options, () => resolve(true))
      .on('error', ({ code = '' }: NodeJS.ErrnoException) => resolve(code.includes('ALERT')))
      .on('close', () => resolve(false)),
  );
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    sockets.destroy();
  }
}
