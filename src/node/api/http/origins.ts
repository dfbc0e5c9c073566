import type { FastifyAdapter } from '@nestjs/platform-fastify';
import { GENESIS_HEADER } from '../../../common/genesis-header.js';
import { LESSON_HEADER } from '../../../common/lesson-headers.js';
import { isLoopback, withoutBrackets } from '../../base/config/address.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { LAST_EVENT_HEADER } from './last-event.js';

/** A browser lets a page of another origin read a response only if it has this header. */
export const ALLOW_ORIGIN_HEADER = 'access-control-allow-origin';

/** Browsers treat these names as three origins, although they refer to the same machine. */
const LOOPBACK_NAMES = ['127.0.0.1', 'localhost', '[::1]'];

export type OriginTest = (origin: string) => boolean;

/** Returns the origins from which the nodes in the lab serve their web pages, or none if the lab is disabled. */
export function labOrigins({ lab }: NodeConfig): readonly string[] {
  return lab.enabled ? lab.nodes.flatMap(withLoopbackNames) : [];
}

export function withLoopbackNames(origin: string): string[] {
  const url = new URL(origin);
  if (!isLoopback(withoutBrackets(url.hostname))) return [origin];
  return [...new Set([url.hostname, ...LOOPBACK_NAMES])].map((name) => {
    url.hostname = name;
    return url.origin;
  });
}

/**
 * Enables CORS, so that web pages from these origins can read responses and send the headers that write requests need.
 */
export function shareWithOrigins(adapter: FastifyAdapter, origins: readonly string[], isLabPage: OriginTest): void {
  if (origins.length === 0) return;
  adapter.enableCors({
    origin: origins.includes('*')
      ? '*'
      : (origin, allow) => allow(null, origin !== undefined && isLabPage(origin) ? [origin] : [...origins]),
    methods: ['GET', 'HEAD', 'POST', 'DELETE'],
    allowedHeaders: [
      'Content-Type',
      'Content-Encoding',
      'Authorization',
      'Idempotency-Key',
      'Last-Event-ID',
      GENESIS_HEADER,
      LESSON_HEADER,
    ],
    exposedHeaders: ['Retry-After', LAST_EVENT_HEADER, GENESIS_HEADER],
    maxAge: 600,
    // Otherwise an OPTIONS that is not a preflight is answered with a 400 in plain text.
    strictPreflight: false,
  });
}
