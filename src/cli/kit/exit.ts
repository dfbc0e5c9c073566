/** The CLI's exit codes. `minichain help exit-codes` lists them too. */
export const EXIT = {
  ok: 0,
  failed: 1,
  usage: 2,
  unreachable: 3,
  /** The chain no longer contains a block that the witness signed. */
  alarm: 4,
  /** `submit --lines`, `erase` or `backup` left something out, and has reported what. */
  skipped: 5,
  /** `verify --private` found nothing wrong, but some private records were not disclosed. */
  partial: 6,
  /**
   * The reader of the output closed the pipe. Shells report this code for a process killed by SIGPIPE. Node.js ignores
   * that signal, so the CLI sets the code itself.
   */
  readerGone: 141,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** Ends the command with the exit code of another program, which has already said what went wrong. */
export class ReportedError extends Error {
  constructor(readonly exitCode: number) {
    super(`exit code ${exitCode}`);
  }
}

/** Ends the command with one line on stderr: what went wrong, and what to do. */
export class CliError extends Error {
  override readonly name = 'CliError';

  constructor(
    message: string,
    readonly exitCode: ExitCode,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}
