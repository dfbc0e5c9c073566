import type { ServerDuplexStream } from '@grpc/grpc-js';
import { Controller } from '@nestjs/common';
import { GrpcStreamCall } from '@nestjs/microservices';
import { GrpcChannel } from '../grpc/grpc-channel.js';
import { linkOf } from '../grpc/grpc-link.js';
import { PeersService } from '../peers.service.js';
import { PrivateApis } from '../grpc/private-apis.js';

/**
 * Accepts inbound gRPC streams from peers. One stream carries all messages in both directions, because a node behind NAT
 * must answer requests too. The real list of methods is therefore the table in ../message-handlers.ts.
 */
@Controller()
export class GrpcServerController {
  constructor(
    private readonly peers: PeersService,
    private readonly privateApis: PrivateApis,
  ) {}

  @GrpcStreamCall('PeerService', 'connect')
  connect(call: ServerDuplexStream<Uint8Array, Uint8Array>): void {
    this.peers.acceptInbound(new GrpcChannel(call, linkOf(call, this.privateApis), this.privateApis));
  }
}
