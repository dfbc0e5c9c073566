import type { FactoryProvider } from '@nestjs/common';
import type { Logger } from '../../../base/common/logging/logger.js';
import { LOGGER } from '../../../base/common/injection-keys.js';
import { NodeTls } from '../../../base/tls/live-tls.js';
import { DIALER, type Dialer } from '../sessions/channel.js';
import { GrpcDialer } from './grpc-dialer.js';
import { PeerTrust } from './peer-trust.js';
import { PrivateApis } from './private-apis.js';

/** Which directions of the peer transport use gRPC. */
export interface TransportOptions {
  /** Replaces the gRPC dialer. */
  readonly dialer: Dialer | undefined;
  /** Whether the node opens a gRPC server. */
  readonly hasServer: boolean;
}

export const TRANSPORT_OPTIONS = Symbol('TransportOptions');

/** Provides null if mTLS is off. */
export const peerTrustProvider: FactoryProvider<PeerTrust | null> = {
  provide: PeerTrust,
  useFactory: ({ peers }: NodeTls, logger: Logger) =>
    peers === undefined ? null : new PeerTrust(peers, logger.child({ module: 'peers' })),
  inject: [NodeTls, LOGGER],
};

export const privateApisProvider: FactoryProvider<PrivateApis> = {
  provide: PrivateApis,
  useFactory: (logger: Logger) => new PrivateApis((message) => logger.child({ module: 'peers' }).warn(message)),
  inject: [LOGGER],
};

export const dialerProvider: FactoryProvider<Dialer> = {
  provide: DIALER,
  useFactory: ({ dialer }: TransportOptions, trust: PeerTrust | null, privateApis: PrivateApis) =>
    dialer ?? new GrpcDialer(trust ?? undefined, privateApis),
  inject: [TRANSPORT_OPTIONS, PeerTrust, PrivateApis],
};
