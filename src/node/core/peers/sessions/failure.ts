import { RuleError } from '../../../../consensus/rule-error.js';
import { TransientFault } from '../../../base/common/faults.js';
import type { LogLimiter } from '../../../base/common/log-limiter.js';
import type { Logger } from '../../../base/common/logger.js';
import { WireError } from '../protocol/messages.js';
import { RequestFailedError } from './open-requests.js';
import type { Peer } from '../peer.js';

/**
 * Who is to blame for an error in an exchange with a peer:
 * - `peer`: it has broken a rule of consensus or of the protocol.
 * - `link`: no usable response came. That alone is nobody's fault.
 * - `self`: anything else. It must be logged, and never costs the peer anything.
 */
export type Failure =
  | { readonly of: 'peer'; readonly error: RuleError | WireError }
  | { readonly of: 'link'; readonly error: RequestFailedError }
  | { readonly of: 'self'; readonly error: unknown };

export function failureOf(error: unknown): Failure {
  if (error instanceof RuleError || error instanceof WireError) return { of: 'peer', error };
  return error instanceof RequestFailedError ? { of: 'link', error } : { of: 'self', error };
}

export type ReportFailure = (peer: Peer, error: unknown) => void;

/** Returns the usual response to a failed exchange, for callers that only try again later. */
export function failureReporter(
  blame: (peer: Peer, error: RuleError | WireError) => void,
  log: Logger,
  lines: LogLimiter,
): ReportFailure {
  return (peer, error) => {
    const failure = failureOf(error);
    const { nodeId, session } = peer;
    if (failure.of === 'peer') blame(peer, failure.error);
    // A TransientFault is logged once at its source.
    else if (failure.of === 'link' || error instanceof TransientFault) {
      const { message } = error as Error;
      log.debug({ peer: nodeId, reason: message }, `Exchange with ${nodeId} stopped: ${message}`);
    } else {
      const line = { level: 'error', kind: 'failed exchanges', host: session.remoteHost } as const;
      lines.write(line, { err: error, peer: nodeId }, `Exchange with ${nodeId} failed on our side`);
    }
  };
}
