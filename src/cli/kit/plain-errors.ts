import { CliError, EXIT } from './exit.js';

/**
 * Errors caused by the user's machine or settings rather than by a bug. They are reported in one line, without a stack
 * trace.
 */
const PLAIN_ERRORS: ReadonlySet<string> = new Set([
  'BackupError',
  'PinnedBlockConflictError',
  'DataDirInUseError',
  'DataDirLostError',
  'DatabaseBusyError',
  'DataDirUnusableError',
  'DatabaseDamagedError',
  'DatabaseUnusableError',
  'NodeKeyError',
  'NothingToReindexError',
  'SqliteError',
  'WrongNetworkError',
]);

/** Converts `error` to a CliError if a one-line message is enough. Returns other errors unchanged. */
export function toCliError(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  if ('syscall' in error && error.syscall === 'uv_cwd') {
    return new CliError('the working directory was deleted: change to another one and try again', EXIT.failed);
  }
  const { code } = error as NodeJS.ErrnoException;
  const [reason] = error.message.split('\n');
  // sodium-native wraps the system's reason in an error of its own.
  if (code === 'CANNOT_LOAD') return toCliError(error.cause);
  const isBinaryMissing = code === 'ADDON_NOT_FOUND' || (code === 'MODULE_NOT_FOUND' && /\.node'/.test(error.message));
  if (code === 'ERR_DLOPEN_FAILED' || isBinaryMissing) {
    const advice = 'use the container image, or a newer system, such as Debian 12, Ubuntu 22.04 or RHEL 9';
    return new CliError(`this system cannot load a part of minichain (${reason}): ${advice}`, EXIT.failed);
  }
  if (code === 'MODULE_NOT_FOUND') {
    return new CliError(`a package is missing (${reason}): run \`npm ci\`, or install minichain again`, EXIT.failed);
  }
  const isPlain = PLAIN_ERRORS.has(error.name) || 'syscall' in error;
  return isPlain ? new CliError(error.message, EXIT.failed) : error;
}
