import { constants } from 'node:crypto';
import type { Socket } from 'node:net';
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls';
import { credentials, type ChannelCredentials } from '@grpc/grpc-js';
import { unmapAddress } from '../../../base/config/address.js';
import type { TlsSection } from '../../../base/config/node-config.js';
import { pemOfKey } from '../../../base/config/x509.js';
import type { DialledSockets } from './dialled-sockets.js';
import type { PeerTrust } from './peer-trust.js';
import type { PrivateApis } from './private-apis.js';
import { tlsReason, type TlsRefusals } from './tls-refusals.js';

/**
 * A placeholder server name. grpc-js requires a name to check, and Node requires an SNI name that is not an IP address.
 */
export const TLS_TARGET_NAME = 'minichain.invalid';

/**
 * Presents our certificate and accepts only servers whose certificate is from the network's authority. The dialled name
 * is not checked, because node addresses change. Instead, the session compares the node id in the certificate with the
 * Hello (see certificateMismatch).
 */
export function clientCredentials(trust: PeerTrust, sockets: DialledSockets): ChannelCredentials {
  const { ca, cert, key } = trust.tls.current;
  const { authorities } = trust;
  return credentials.createSsl(Buffer.from(ca), pemOfKey(key), Buffer.from(cert), {
    checkServerIdentity: (_name, certificate) =>
      sockets.open.every((socket) => trust.admit(socket, certificate, authorities))
        ? undefined
        : new Error('unknown ca'),
    // Set this explicitly, so that NODE_TLS_REJECT_UNAUTHORIZED=0 in the environment has no effect.
    rejectUnauthorized: true,
  });
}

interface AcceptorDeps {
  readonly refusals: TlsRefusals;
  readonly privateApis: PrivateApis;
}

/**
 * Returns a function that performs the server's side of the TLS handshake on a TCP socket. Only clients with a
 * certificate from the network's authority are passed to `accept`. Failed handshakes are reported to `refusals`.
 */
export function createTlsAcceptor(
  trust: PeerTrust,
  deps: AcceptorDeps,
  accept: (socket: TLSSocket) => void,
): (socket: Socket) => void {
  // Each set of files gets its own server, so that a handshake in progress knows which authorities it began with.
  let server = createTlsServer(trust, deps, accept);
  trust.tls.onChange(() => (server = createTlsServer(trust, deps, accept)));
  return (socket) => {
    // Read the address now, for the log. Node remembers the address of a closed socket only if it was read while the
    // socket was open.
    void socket.remoteAddress;
    server.emit('connection', socket);
  };
}

function createTlsServer(
  trust: PeerTrust,
  { refusals, privateApis }: AcceptorDeps,
  accept: (socket: TLSSocket) => void,
): Server {
  const { authorities } = trust;
  const server = createServer({
    ...serverContextOf(trust.tls.current),
    requestCert: true,
    rejectUnauthorized: true,
    ALPNProtocols: ['h2'],
  });
  server.on('secureConnection', (socket) => {
    // An 'error' without a listener would crash the process. The socket closes after an error anyway.
    socket.on('error', () => {});
    if (trust.admit(socket, socket.getPeerCertificate(true), authorities)) accept(socket);
  });
  server.on('tlsClientError', (error, socket) => {
    reportFailure(refusals, error, socket, privateApis.tcpSocketOf(socket));
    // Node does not close the socket after a handshake timeout.
    socket.destroy();
  });
  return server;
}

function reportFailure(refusals: TlsRefusals, error: NodeJS.ErrnoException, socket: TLSSocket, tcp?: Socket): void {
  const host = unmapAddress(socket.remoteAddress ?? tcp?.remoteAddress ?? 'unknown');
  // @types/node declares an Error, but the value is the code of the verification failure.
  const code = (socket.authorizationError as unknown as string | null) ?? error.code ?? '';
  const reason = tlsReason(code);
  if (reason !== undefined) refusals.report(host, reason, code);
  // A connection that sent nothing is a port scan or a load balancer's probe, so it is not reported.
  else if (tcp !== undefined && tcp.bytesRead > 0) {
    refusals.report(
      host,
      'it aborted the TLS handshake: check that its network.tls.ca (ca.crt) has our root authority; its log says why',
      error.code ?? error.message,
    );
  }
}

function serverContextOf({ ca, cert, key }: TlsSection): SecureContextOptions {
  return {
    ca,
    cert,
    key: pemOfKey(key),
    // A resumed session would skip the verification of the client's certificate.
    secureOptions: constants.SSL_OP_NO_TICKET,
    // grpc-js applies this environment variable to outbound connections. Apply it to inbound connections too.
    ciphers: process.env['GRPC_SSL_CIPHER_SUITES'],
  };
}
