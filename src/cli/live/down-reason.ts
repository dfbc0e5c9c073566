import { connectionReason } from '../../client/http/connection-reason.js';
import { MinichainError, SilentNodeError } from '../../client/minichain-error.js';
import { CliError } from '../kit/exit.js';
import { printable } from '../kit/output/format.js';

const MAX_REASON = 200;

export function downReason(error: unknown): string {
  return printable(reasonOf(error instanceof CliError ? (error.cause ?? error) : error), MAX_REASON);
}

function reasonOf(error: unknown): string {
  if (!(error instanceof MinichainError)) return error instanceof Error ? error.message : String(error);
  const { code, cause, detail, status } = error;
  if (status !== undefined) return `it refuses (HTTP ${status}): ${detail}`;
  if (code === 'unreachable' && cause !== undefined) return connectionReason(cause);
  return error instanceof SilentNodeError ? `it ${error.symptom}` : detail;
}
