import type { FastifyRequest } from 'fastify';

const arrivals = new WeakMap<FastifyRequest, number>();

export function noteArrival(request: FastifyRequest): void {
  arrivals.set(request, performance.now());
}

/** Returns what is left of a request's timeout after its time in queues and the upload of its body. */
export function timeoutLeft(request: FastifyRequest, timeoutMs: number): number {
  const nowMs = performance.now();
  return Math.max(0, Math.ceil(timeoutMs - (nowMs - (arrivals.get(request) ?? nowMs))));
}
