import type { OutgoingHttpHeaders, ServerResponse } from 'node:http';
import type { FastifyReply } from 'fastify';

/** The headers of server-sent events. */
export const STREAM_HEADERS = {
  'Content-Type': 'text/event-stream',
  'Cache-Control': 'no-cache, no-transform',
  // Without this header, nginx buffers the events.
  'X-Accel-Buffering': 'no',
};

/** Takes a response over from Fastify, and writes its head. Headers that hooks have set, such as for CORS, are kept. */
export function takeOver(reply: FastifyReply, status: number, headers: OutgoingHttpHeaders): ServerResponse {
  const { raw } = reply.hijack();
  const existing = Object.entries(reply.getHeaders()).filter(([, value]) => value !== undefined);
  return raw.writeHead(status, { ...Object.fromEntries(existing), ...headers });
}
