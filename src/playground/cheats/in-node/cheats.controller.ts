import { Body, Controller, Get, HttpCode, Post, Query, Req } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import type { FastifyRequest } from 'fastify';
import { Administers, Reads } from '../../../node/base/common/http/operation.js';
import {
  cheatRequestSchema,
  cheatSchema,
  standingQuerySchema,
  standingSchema,
  type Cheat,
  type CheatRequest,
  type Standing,
  type StandingQuery,
} from './cheat-schemas.js';
import { CheatService } from './cheat.service.js';

@ApiTags('lab')
@Controller('lab')
export class CheatsController {
  constructor(private readonly cheats: CheatService) {}

  @Post('cheat')
  @HttpCode(200)
  @Administers({ isGuarded: true })
  @ApiOperation({
    summary: "Send an invalid block to the lab's other nodes",
    description:
      'First lifts the bans among the nodes of the lab, and leaves out a node on which that fails. Most cheats end with a new ban, until POST /lab/heal. With `to`, one node outside the lab gets the block too.',
  })
  @ApiOkResponse({ description: "Each receiver's verdict", standardSchema: cheatSchema })
  cheat(@Body({ schema: cheatRequestSchema }) request: CheatRequest, @Req() caller: FastifyRequest): Promise<Cheat> {
    return this.cheats.cheat(request, caller);
  }

  @Get('standing')
  @Reads({ query: standingQuerySchema })
  @ApiOperation({ summary: 'What this node has made of a block, and of the lab node that sent it' })
  @ApiOkResponse({ description: 'The penalty, and the place of the block', standardSchema: standingSchema })
  getStanding(@Query({ schema: standingQuerySchema }) query: StandingQuery): Promise<Standing> {
    return this.cheats.standing(query);
  }
}
