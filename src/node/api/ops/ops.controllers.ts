import { Controller, Get, Inject, Req, Res } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiProduces, ApiTags } from '@nestjs/swagger';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Registry } from 'prom-client';
import { HttpProblem } from '../../base/common/http/http-problem.js';
import { Public, Reads } from '../../base/common/http/operation.js';
import { REGISTRY } from '../../base/common/injection-keys.js';
import { HealthService } from './health.service.js';
import { StatusQuery } from './status-query.js';
import { healthSchema, statusSchema, type Health, type Status } from './status-schemas.js';

@ApiTags('operations')
@Controller('status')
export class StatusController {
  constructor(private readonly query: StatusQuery) {}

  @Get()
  @Reads({ isUrgent: true })
  @ApiOperation({ summary: 'The node at a glance' })
  @ApiOkResponse({ description: 'The status of the node', standardSchema: statusSchema })
  getStatus(): Status {
    return this.query.status();
  }
}

@ApiTags('operations')
@Controller('health')
export class HealthController {
  constructor(private readonly health: HealthService) {}

  @Get('live')
  @Public({ isRateLimited: false, isUrgent: true })
  @ApiOperation({ summary: 'Check that the node responds' })
  @ApiOkResponse({ description: 'The node responds', standardSchema: healthSchema })
  live(): Health {
    return { status: 'live' };
  }

  @Get('ready')
  @Public({ isRateLimited: false, isUrgent: true })
  @ApiOperation({
    summary: 'Check that the node is ready to serve requests',
    description:
      'A node is ready when it is listening, its database accepts writes, and it is not catching up (with members: it does not lack final blocks). Otherwise the response is 503, with all `reasons`. `warnings` lists problems that do not prevent the node from serving requests, such as a wrong clock. If reads need a token, only callers that send one get reasons and warnings.',
  })
  @ApiOkResponse({ description: 'The node is ready', standardSchema: healthSchema })
  ready(@Req() { isOutsider }: FastifyRequest): Health {
    const reasons = this.health.reasons();
    const warnings = isOutsider ? [] : this.health.warnings();
    if (reasons.length === 0) return { status: 'ready', ...(warnings.length > 0 && { warnings }) };
    throw notReady(reasons, isOutsider);
  }

  @Get('members')
  @Public({ isRateLimited: false, isUrgent: true })
  @ApiOperation({
    summary: 'Check that all members vote',
    description:
      'Ask before you stop a member. The response is 503, with `reasons`, while any member is unreachable from this node, is behind or cannot vote. It is 200 in a network without members. Do not use it for a load balancer, because all nodes fail it together. If reads need a token, only callers that send one get reasons.',
  })
  @ApiOkResponse({ description: 'All members vote', standardSchema: healthSchema })
  members(@Req() { isOutsider }: FastifyRequest): Health {
    const reasons = this.health.membersNotVoting();
    if (reasons.length === 0) return { status: 'ready' };
    throw notReady(reasons, isOutsider);
  }
}

function notReady(reasons: readonly string[], isOutsider: boolean | undefined): HttpProblem {
  if (isOutsider) return new HttpProblem(503, 'not-ready', 'send a token to see the reasons', {}, { reasons: [] });
  return new HttpProblem(503, 'not-ready', reasons.join('; '), {}, { reasons });
}

@ApiTags('operations')
@Controller('metrics')
export class MetricsController {
  constructor(@Inject(REGISTRY) private readonly registry: Registry) {}

  @Get()
  @Reads({ isRateLimited: false })
  @ApiOperation({ summary: 'Metrics in the Prometheus text format' })
  @ApiProduces('text/plain')
  @ApiOkResponse({ description: 'The metrics', schema: { type: 'string' } })
  async metrics(@Res({ passthrough: true }) reply: FastifyReply): Promise<string> {
    void reply.header('Content-Type', this.registry.contentType);
    return this.registry.metrics();
  }
}
