import type { FastifyInstance } from 'fastify';
import { isWrite, operationOf } from '../../base/common/http/operation.js';
import type { EventFeed } from '../events/event-feed.js';

export const LAST_EVENT_HEADER = 'X-Event-Id';

export const LAST_EVENT_DOC = {
  description: 'Id of the newest event of GET /events when the request arrived. The response is at least that recent.',
  schema: { type: 'string' },
};

/**
 * Adds to each read response the id of the newest event of GET /events at the time the request arrived. A client that
 * subscribes first and then reads can use the id to skip events that the response already reflects. The id is sent in a
 * header because that works for every kind of response, including raw bytes and streamed lists.
 */
export function showLastEvent(instance: FastifyInstance, feed: Pick<EventFeed, 'lastId'>): void {
  instance.addHook('onRequest', (request, reply, done) => {
    const isRead = !request.is404 && !isWrite(operationOf(request));
    if (isRead && request.isOutsider !== true) void reply.header(LAST_EVENT_HEADER, feed.lastId);
    done();
  });
}
