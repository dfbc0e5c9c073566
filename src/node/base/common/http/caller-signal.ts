import { createParamDecorator, type ExecutionContext } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import { HttpProblem } from './http-problem.js';

/**
 * The error for a caller that has disconnected. No client reads it, but it ends the request like any other HttpProblem.
 */
export function callerLeft(): HttpProblem {
  return new HttpProblem(400, 'broken-off', 'the connection closed before the request was answered');
}

/**
 * Returns a signal that is aborted, with callerLeft() as the reason, if the connection closes before the response is
 * sent. Work for the request can then stop. Fastify's `request.signal` is unsuitable because it is aborted as soon as
 * the body is read. A half-closed connection also counts as closed, because Node.js then closes the other half.
 */
export function callerSignal({ raw }: Pick<FastifyReply, 'raw'>): AbortSignal {
  const controller = new AbortController();
  if (raw.destroyed) controller.abort(callerLeft());
  else {
    // `close` also fires after a complete response, which must not abort the signal.
    raw.once('close', () => {
      if (!raw.writableEnded) controller.abort(callerLeft());
    });
  }
  return controller.signal;
}

/**
 * Injects the request's callerSignal() as a parameter of a route handler. A route whose work spans several event-loop
 * iterations must use it, so that the work stops when the caller disconnects.
 */
export const Caller = createParamDecorator((_: unknown, context: ExecutionContext) =>
  callerSignal(context.switchToHttp().getResponse<FastifyReply>()),
);
