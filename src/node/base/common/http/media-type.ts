import type { FastifyRequest } from 'fastify';

declare module 'fastify' {
  interface FastifyRequest {
    /** The Content-Type that the caller sent. The body parser replaces the header. */
    sentType?: string;
  }
}

/** Returns the request's Content-Type in lower case and without parameters, or '' if it has none. */
export function mediaTypeOf({ sentType, headers }: FastifyRequest): string {
  return (sentType ?? headers['content-type'] ?? '').replace(/;.*/, '').trim().toLowerCase();
}

export function charsetOf({ sentType, headers }: FastifyRequest): string | undefined {
  return /;\s*charset\s*=\s*"?([\w.:-]+)/i.exec(sentType ?? headers['content-type'] ?? '')?.[1];
}
