import type { FactoryProvider } from '@nestjs/common';
import type { Clock } from '../../../base/common/clock.js';
import type { Logger } from '../../../base/common/logger.js';
import { CLOCK, LOGGER, NODE_CONFIG } from '../../../base/common/injection-keys.js';
import type { NodeConfig, TlsSection } from '../../../base/config/node-config.js';
import { expiryWarning } from './certificate.js';
import { DIALER, type Dialer } from './channel.js';
import { GrpcDialer } from './grpc-dialer.js';
import { PrivateApis } from './private-apis.js';

/** Which directions of the peer transport use gRPC. */
export interface TransportOptions {
  /** Replaces the gRPC dialer. */
  readonly dialer: Dialer | undefined;
  /** Whether the node opens a gRPC server. */
  readonly hasServer: boolean;
}

export const TRANSPORT_OPTIONS = Symbol('TransportOptions');
export const PEER_TLS = Symbol('PeerTls');

/** Provides the node's mTLS files, or null if mTLS or gRPC is not in use. Warns if the certificate is about to expire. */
export const peerTlsProvider: FactoryProvider<TlsSection | null> = {
  provide: PEER_TLS,
  useFactory({ network: { tls } }: NodeConfig, { dialer, hasServer }: TransportOptions, clock: Clock, logger: Logger) {
    const usesGrpc = hasServer || dialer === undefined;
    if (tls === undefined || !usesGrpc) return null;
    const warning = expiryWarning(tls.cert, clock.nowMs());
    if (warning !== undefined) logger.child({ module: 'peers' }).warn(warning);
    return tls;
  },
  inject: [NODE_CONFIG, TRANSPORT_OPTIONS, CLOCK, LOGGER],
};

export const privateApisProvider: FactoryProvider<PrivateApis> = {
  provide: PrivateApis,
  useFactory: (logger: Logger) => new PrivateApis((message) => logger.child({ module: 'peers' }).warn(message)),
  inject: [LOGGER],
};

export const dialerProvider: FactoryProvider<Dialer> = {
  provide: DIALER,
  useFactory: ({ dialer }: TransportOptions, tls: TlsSection | null, privateApis: PrivateApis) =>
    dialer ?? new GrpcDialer(tls ?? undefined, privateApis),
  inject: [TRANSPORT_OPTIONS, PEER_TLS, PrivateApis],
};
