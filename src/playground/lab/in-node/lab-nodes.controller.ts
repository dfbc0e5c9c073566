import { Controller, Get, HttpCode, Post, Req, Res } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiProduces, ApiTags } from '@nestjs/swagger';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { Administers, Reads } from '../../../node/base/common/http/operation.js';
import { LabEvents } from './lab-events.js';
import { LabNodes } from './lab-nodes.js';
import { combinedEventSchema, labSchema, listedNodesSchema, type LabView, type ListedNodes } from './lab-schemas.js';
import { LabService } from './lab.service.js';
import { checkNotForwarded } from './relay.js';

/** The routes for callers who can reach only this node. relay.ts serves /lab/via. */
@ApiTags('lab')
@Controller('lab')
export class LabNodesController {
  constructor(
    private readonly lab: LabService,
    private readonly nodes: LabNodes,
    private readonly events: LabEvents,
  ) {}

  @Get('nodes')
  @Reads()
  @ApiOperation({
    summary: 'Ask the nodes of the lab for their ids',
    description: 'To send any request to one of them through this node, put `/lab/via/<id>` before its path.',
  })
  @ApiOkResponse({ description: 'The nodes', standardSchema: listedNodesSchema })
  async getLabNodes(@Req() request: FastifyRequest): Promise<ListedNodes> {
    return { nodes: [...(await this.nodes.find(request))] };
  }

  @Get('events')
  @Reads({ isStream: true })
  @ApiOperation({
    summary: 'Activity of all nodes of the lab, as server-sent events',
    description: 'The stream cannot be resumed. After `joined`, read the state of that node again.',
  })
  @ApiProduces('text/event-stream')
  @ApiOkResponse({ description: 'Events, until one side ends the stream', standardSchema: combinedEventSchema })
  getLabEvents(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    checkNotForwarded(request);
    this.events.serve(request, reply);
  }

  @Post('check')
  @HttpCode(200)
  @Administers({ isGuarded: true })
  @ApiOperation({ summary: 'Check that the caller may change the lab, without changing it' })
  @ApiOkResponse({ description: 'The lab state', standardSchema: labSchema })
  checkLab(): LabView {
    return this.lab.view();
  }
}
