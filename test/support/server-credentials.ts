import { ServerCredentials } from '@grpc/grpc-js';
import type { TlsSection } from '../../src/node/base/config/node-config.js';

/** Credentials for a test's own gRPC server, which then accepts only clients certified by the network's authority. */
export function serverCredentials({ ca, cert, key }: TlsSection): ServerCredentials {
  const pem = key.export({ type: 'pkcs8', format: 'pem' });
  return ServerCredentials.createSsl(
    Buffer.from(ca),
    [{ private_key: Buffer.from(pem), cert_chain: Buffer.from(cert) }],
    true,
  );
}
