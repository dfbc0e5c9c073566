import { EXPLANATION } from './logging/readable-log.js';

/**
 * A fault with a cause outside this process. The node cannot repair it, and it ends when the cause does. No data is
 * corrupted or lost, and the caller may retry.
 */
export class TransientFault extends Error {
  /** @param code a stable kebab-case identifier that programs can match on. */
  constructor(
    message: string,
    readonly code: string,
    readonly retryAfterSeconds: number,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }

  get [EXPLANATION](): string {
    return this.message;
  }
}
