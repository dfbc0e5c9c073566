import type { ServerDuplexStream } from '@grpc/grpc-js';
import { Controller } from '@nestjs/common';
import { GrpcStreamCall } from '@nestjs/microservices';
import { GrpcChannel } from '../grpc/grpc-channel.js';
import { linkOf } from '../grpc/grpc-link.js';
import { PeersService } from '../peers.service.js';
import { PrivateApis } from '../grpc/private-apis.js';

/** Accepts inbound gRPC streams from peers. */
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
