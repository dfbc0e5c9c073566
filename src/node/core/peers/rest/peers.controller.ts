import { Controller, Delete, Get, HttpCode, Param, Post } from '@nestjs/common';
import { ApiAcceptedResponse, ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { HttpProblem } from '../../../base/common/http/http-problem.js';
import { Administers, Reads } from '../../../base/common/http/operation.js';
import {
  bansSchema,
  liftedBansSchema,
  linkSchema,
  peersSchema,
  syncSchema,
  type BanView,
  type Bans,
  type LiftedBans,
  type PeerLink,
  type Peers,
  type SyncView,
} from './peers-schemas.js';
import { PeersService } from '../peers.service.js';
import type { Ban } from '../defence/scoring.js';

const nodeIdSchema = z
  .string()
  .meta({ openapi: { type: 'string', description: 'A node id or a key as GET /peers shows it.', example: 'node-2' } });

const subjectSchema = z.string().meta({
  openapi: {
    type: 'string',
    description: 'A node id, a key, a host, or a subject as GET /peers/bans shows it.',
    example: 'node-2',
  },
});

@ApiTags('peers')
@Controller()
export class PeersController {
  constructor(private readonly peers: PeersService) {}

  @Get('peers')
  @Reads()
  @ApiOperation({ summary: 'Connected and known nodes' })
  @ApiOkResponse({ description: 'The peers', standardSchema: peersSchema })
  getPeers(): Peers {
    const bans = this.peers.controls.bans().length;
    const ownAddress = this.peers.advertisedAddress;
    return {
      connected: this.peers.views.summary().connected,
      peers: this.peers.views.list(),
      ownAddress,
      ...(bans > 0 && { bans }),
    };
  }

  @Post('peers/:id/disconnect')
  @Administers()
  @HttpCode(200)
  @ApiOperation({
    summary: 'End the session with a node, and refuse links with it',
    description:
      'This node neither dials nor accepts the node until POST /peers/:id/connect or a restart. 404 if the node is unknown.',
  })
  @ApiOkResponse({ description: 'The link', standardSchema: linkSchema })
  disconnect(@Param('id', { schema: nodeIdSchema }) id: string): PeerLink {
    this.#linkOf(id);
    this.peers.controls.refuse(id);
    return this.#linkOf(id);
  }

  @Post('peers/:id/connect')
  @Administers()
  @HttpCode(202)
  @ApiOperation({
    summary: 'Allow links with a node again, and dial it immediately',
    description:
      'A node that cannot be dialled has to dial this one. A ban stays in force. 404 if the node is unknown.',
  })
  @ApiAcceptedResponse({ description: 'State of the link before the dial completes', standardSchema: linkSchema })
  connect(@Param('id', { schema: nodeIdSchema }) id: string): PeerLink {
    const { connected } = this.#linkOf(id);
    this.peers.controls.allow(id);
    // Only the operator's refusal was lifted, and the lab may have its own, so look up the state again. `linkOf` now
    // returns undefined if we knew of the node only through the lifted refusal.
    return { id, connected, refused: this.peers.controls.linkOf(id)?.refused ?? false };
  }

  @Get('peers/bans')
  @Reads()
  @ApiOperation({ summary: 'Bans for misbehaviour, and when they end' })
  @ApiOkResponse({ description: 'The bans', standardSchema: bansSchema })
  getBans(): Bans {
    const bannedBy = this.peers.views.bannedBy();
    return { bans: this.peers.controls.bans().map(viewBan), ...(bannedBy.length > 0 && { bannedBy }) };
  }

  @Delete('peers/bans/:subject')
  @Administers()
  @ApiOperation({
    summary: 'Lift a ban, and reset the misbehaviour score',
    description: '404 if there is no such ban.',
  })
  @ApiOkResponse({ description: 'The bans that were lifted', standardSchema: liftedBansSchema })
  deleteBan(@Param('subject', { schema: subjectSchema }) subject: string): LiftedBans {
    const lifted = this.peers.controls.pardon(subject);
    if (lifted.length > 0) return { lifted: lifted.map(viewBan) };
    throw new HttpProblem(
      404,
      'not-banned',
      `${JSON.stringify(subject)} is not banned; GET /peers/bans lists all bans`,
    );
  }

  /**
   * Counts as a read although it queries the peers: it sends only the requests that every heartbeat triggers anyway,
   * and nothing in the HTTP request affects what the node stores.
   */
  @Get('sync')
  @Reads()
  @ApiOperation({ summary: 'Ask the peers for a better chain, and show the progress of the sync' })
  @ApiOkResponse({ description: 'State of the sync', standardSchema: syncSchema })
  getSync(): SyncView {
    return this.#sync();
  }

  /** Same as GET, but needs a token like the other POST routes that control the node. */
  @Post('sync')
  @HttpCode(202)
  @Administers()
  @ApiOperation({ summary: 'Ask the peers for a better chain, as GET does' })
  @ApiAcceptedResponse({ description: 'State of the sync', standardSchema: syncSchema })
  postSync(): SyncView {
    return this.#sync();
  }

  /** @throws HttpProblem 404 */
  #linkOf(id: string): PeerLink {
    const link = this.peers.controls.linkOf(id);
    if (link !== undefined) return { id, ...link };
    const detail = `node ${JSON.stringify(id)} is unknown; GET /peers lists the known nodes`;
    throw new HttpProblem(404, 'unknown-peer', detail);
  }

  #sync(): SyncView {
    this.peers.startSync();
    return this.peers.syncStatus();
  }
}

function viewBan({ subject, untilMs, code, nodeId }: Ban): BanView {
  return { subject, until: new Date(untilMs).toISOString(), code, ...(nodeId !== undefined && { id: nodeId }) };
}
