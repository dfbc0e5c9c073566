import type { Writable } from 'node:stream';
import type { FastifyRequest } from 'fastify';
import { Slots } from '../../base/common/limits/client-slots.js';
import { tryAgainLater } from '../../base/common/http/http-problem.js';
import { clientOf } from '../../base/config/client-address.js';

export const MAX_STREAMS = 100;
/** Per-host limit, so that a single host cannot occupy all streams. */
export const MAX_STREAMS_PER_HOST = 16;
/** Ten streams are reserved for local clients, so that the operator can always watch the node. */
const LIMITS = { total: MAX_STREAMS, perClient: MAX_STREAMS_PER_HOST, local: MAX_STREAMS, remote: MAX_STREAMS - 10 };
export const RETRY_AFTER_SECONDS = 5;
/** Names the remote host for which another node opens a stream. */
export const STREAM_HOST_HEADER = 'minichain-stream-host';

/**
 * Returns the host against which a stream counts, or undefined for the local machine. Only a local caller may name
 * another host, because that lowers its limit. A remote caller could escape its limit by inventing hosts.
 */
export function streamHostOf({ ip, headers }: FastifyRequest): string | undefined {
  return clientOf(ip) ?? headers[STREAM_HOST_HEADER]?.toString();
}

/** Counts the event streams of one node by the host that streamHostOf() returns. */
export class StreamSlots extends Slots<Writable> {
  constructor() {
    super(LIMITS);
  }

  /** @throws HttpProblem 503 if no stream is available to this host. */
  checkCapacity(host: string | undefined): void {
    if (this.hasFree(host)) return;
    const taken = `all ${MAX_STREAMS} event streams of this node, or all ${MAX_STREAMS_PER_HOST} allowed per host, are in use`;
    throw tryAgainLater(503, 'too-many-streams', taken, RETRY_AFTER_SECONDS);
  }
}
