import { lookup } from 'node:dns/promises';
import { credentials, type ClientDuplexStream } from '@grpc/grpc-js';
import type { Channel, Dialer } from '../sessions/channel.js';
import { explainDialFailure } from './dial-failure.js';
import { DialledChannel } from './dialled-channel.js';
import { DialledSockets } from './dialled-sockets.js';
import { PeerClient } from './grpc-definition.js';
import { TLS_TARGET_NAME, clientCredentials } from './grpc-tls.js';
import type { PeerTrust } from './peer-trust.js';
import { PrivateApis } from './private-apis.js';
import { LIMITS } from '../protocol/wire.js';

/**
 * Options for both client and server: message limits, and a keepalive that detects dead idle connections. The keepalive
 * timeout is long because the ping may be queued behind other data on a slow link.
 */
export const GRPC_OPTIONS = {
  'grpc.max_receive_message_length': LIMITS.messageBytes,
  'grpc.max_send_message_length': LIMITS.messageBytes,
  'grpc.keepalive_time_ms': 20_000,
  'grpc.keepalive_timeout_ms': 60_000,
} as const;

/** Opens outbound gRPC channels. Each dial has its own client, and therefore its own TCP connection. */
export class GrpcDialer implements Dialer {
  /** @param trust our certificate and authorities, or undefined for unencrypted connections. */
  constructor(
    private readonly trust?: PeerTrust,
    private readonly privateApis = new PrivateApis(),
  ) {}

  dial(address: string): Channel {
    const sockets = new DialledSockets();
    const security = this.trust === undefined ? credentials.createInsecure() : clientCredentials(this.trust, sockets);
    // Give this client its own subchannel pool. The pool that grpc-js shares between clients would reuse the back-off
    // and the stale DNS result of an earlier dial.
    const client = new PeerClient(address, security, {
      ...GRPC_OPTIONS,
      'grpc.use_local_subchannel_pool': 1,
      // grpc-js would otherwise tunnel through the environment's http_proxy, which is meant for web traffic.
      'grpc.enable_http_proxy': 0,
      ...(this.trust === undefined ? {} : { 'grpc.ssl_target_name_override': TLS_TARGET_NAME }),
    });
    const stream = sockets.collect(() =>
      (client as unknown as { connect(): ClientDuplexStream<Uint8Array, Uint8Array> }).connect(),
    );
    return new DialledChannel({
      stream,
      sockets,
      privateApis: this.privateApis,
      closeClient: () => client.close(),
      explain: (details) => explainDialFailure(address, details, this.trust !== undefined),
    });
  }

  /** Resolves a name with the system resolver (/etc/hosts, then DNS), without caching. */
  async resolve(host: string): Promise<readonly string[]> {
    return (await lookup(host, { all: true })).map(({ address }) => address);
  }
}
