import { RuleError } from '../../../../consensus/rule-error.js';
import { WireError } from '../protocol/messages.js';
import { RequestFailedError } from './open-requests.js';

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
