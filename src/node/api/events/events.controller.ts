import { Controller, Get, Query, Req, Res } from '@nestjs/common';
import { ApiHeader, ApiOkResponse, ApiOperation, ApiProduces, ApiTags } from '@nestjs/swagger';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { z } from 'zod';
import { STREAM_HEADERS, takeOver } from '../../base/common/http/raw-response.js';
import { Reads } from '../../base/common/http/operation.js';
import { EventFeed, RING_EVENTS } from './event-feed.js';
import { feedEventSchema } from './event-schemas.js';
import { MAX_STREAMS, MAX_STREAMS_PER_HOST, streamHostOf } from './stream-slots.js';

const querySchema = z.object({
  lastEventId: z.string().optional().meta({
    description: 'Same as the Last-Event-ID header. Use it with a new EventSource, which cannot set headers.',
  }),
});

@ApiTags('events')
@Controller('events')
export class EventsController {
  constructor(private readonly feed: EventFeed) {}

  @Get()
  @Reads({ query: querySchema, isStream: true })
  @ApiOperation({
    summary: 'Activity of this node, as server-sent events',
    description:
      `Each message has the event's type as \`event\` and the event as JSON in \`data\`. Docs: docs/events.md. ` +
      `The last ${RING_EVENTS} events can be replayed; a client that missed more gets one \`reset\`. The node serves at most ${MAX_STREAMS} streams, and ${MAX_STREAMS_PER_HOST} per host; beyond that it responds with 503 and Retry-After.`,
  })
  @ApiHeader({
    name: 'Last-Event-ID',
    required: false,
    description: 'Id of the last event that the client received. Browsers send it when they reconnect.',
    schema: { type: 'string' },
  })
  @ApiProduces('text/event-stream')
  @ApiOkResponse({ description: 'Events, until one side ends the stream', standardSchema: feedEventSchema })
  events(
    @Query({ schema: querySchema }) query: z.infer<typeof querySchema>,
    @Req() request: FastifyRequest,
    @Res() reply: FastifyReply,
  ): void {
    const host = streamHostOf(request);
    this.feed.checkCapacity(host);
    const raw = takeOver(reply, 200, STREAM_HEADERS);
    if (request.method === 'HEAD') return void raw.end();
    this.feed.open(raw, host, [request.headers['last-event-id']].flat()[0] ?? query.lastEventId);
  }
}
