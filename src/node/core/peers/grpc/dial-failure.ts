import { connect as connectTcp } from 'node:net';
import { connect } from 'node:tls';
import { parseAddress } from '../../../base/config/address.js';
import { DialledSockets } from './dialled-sockets.js';
import { TLS_REASONS, tlsReason } from './tls-refusals.js';

const PROBE_TIMEOUT_MS = 2_000;
const HTTP2_PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const OPEN_THE_PORT = 'check the address, and that every firewall on the way lets this port through';
export const NO_ANSWER = `nothing answers: ${OPEN_THE_PORT}`;
export const NO_NODE_RUNS = 'no node runs there (ECONNREFUSED)';
export const ENDED_BY_PEER = 'ended by the peer';
const HUNG_UP = 'it hung up without a reason; it is probably busy';
const CLOSED_AT_ONCE =
  'the connection was closed immediately; a node does that at its limit of TCP connections, and says so in its log';
export const SPEAKS_TLS =
  "it uses TLS, but this node does not: create a certificate from that network's authority with `minichain certs`, and set network.tls";
const NOT_A_NODE =
  'no minichain node answers there: give the port for other nodes (node.p2p_port, by default 9091), not the REST port';

/** Maps the error texts of grpc-js to readable reasons. */
const REASONS: readonly (readonly [pattern: RegExp, reason: string])[] = [
  [
    /^Protocol error|^Received (RST_STREAM with code 0|HTTP status code|message larger)|does not implement the method|no application protocol/,
    NOT_A_NODE,
  ],
  [/ECONNREFUSED/, NO_NODE_RUNS],
  [/^Name resolution failed|ENOTFOUND|EAI_AGAIN/, 'no such host name'],
  [/EHOSTUNREACH|ENETUNREACH/, `no way to this host: ${OPEN_THE_PORT}`],
  [/ETIMEDOUT/, NO_ANSWER],
  [/^Failed to connect|ECONNRESET|socket disconnected|Socket closed/, CLOSED_AT_ONCE],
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
  if (details === ENDED_BY_PEER) return HUNG_UP;
  const cause = /Last error: (?:Error: )?([^]*?)(?: \([^()]*Z\))?\. Resolution note/.exec(details)?.[1]?.trim();
  // A TLS server silently closes an unencrypted connection, but servers also do that for other reasons. Try a TLS
  // handshake to find out whether this server requires TLS.
  if (!hasTls && cause?.startsWith('Failed to connect')) {
    const found = await probe(address, 'tls');
    if (found !== undefined) return found;
  }
  // A server without TLS is either a node or a REST port.
  if (hasTls && /wrong version|packet length/i.test(details) && (await probe(address, 'plain'))) return NOT_A_NODE;
  const text = cause ?? details;
  const reason = hasTls && cause !== undefined ? tlsReason(cause) : undefined;
  return reason ?? REASONS.find(([pattern]) => pattern.test(text))?.[1] ?? text;
}

/** Connects in the way that the dial did not, and returns the reason that the response reveals, if any. */
async function probe(address: string, way: 'tls' | 'plain'): Promise<string | undefined> {
  const { host, port } = parseAddress(address)!;
  const sockets = new DialledSockets();
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const timer = setTimeout(() => resolve(undefined), PROBE_TIMEOUT_MS).unref();
  // Nothing is sent over TLS, so the server's certificate does not matter.
  const options = { host, port, rejectUnauthorized: false, ALPNProtocols: ['h2'] };
  const socket = sockets.collect(() =>
    way === 'tls' ? connect(options, () => resolve(SPEAKS_TLS)) : connectTcp(port, host),
  );
  socket
    .on('data', (bytes: Buffer) => resolve(bytes.toString('latin1').startsWith('HTTP/1') ? NOT_A_NODE : undefined))
    .on('error', ({ code = '' }: NodeJS.ErrnoException) => {
      if (code.includes('ALERT')) resolve(code.includes('NO_APPLICATION_PROTOCOL') ? NOT_A_NODE : SPEAKS_TLS);
    })
    .on('close', () => resolve(undefined));
  if (way === 'plain') socket.write(HTTP2_PREFACE);
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    sockets.destroy();
  }
}
