import type { Command } from 'commander';
import { CliError, EXIT } from '../exit.js';
import type { ClientOptions } from './client-command.js';
import type { NodeClient } from './node-client.js';

export interface SubmitOptions extends ClientOptions {
  readonly file?: string;
  readonly key?: string;
  readonly signature?: string;
  readonly wait?: true | string;
  readonly mine?: boolean;
  readonly yes?: boolean;
  readonly timeout: number;
}

/** Another way to submit, with options of its own. */
export interface SubmitMode {
  addOptions(command: Command): Command;
  /** Returns undefined if the options do not select this mode. */
  run(client: NodeClient, argument: string | undefined, options: SubmitOptions): Promise<void> | undefined;
}

/**
 * `submit --wait TEXT` is a natural word order, although `--wait` may take a value. The word after `--wait` is therefore
 * the entry, unless the entry is given as an argument or with --file.
 */
export function readWait(
  argument: string | undefined,
  { file, wait }: SubmitOptions,
): { readonly given: string | undefined; readonly final: boolean } {
  const isElsewhere = argument !== undefined || file !== undefined;
  if (typeof wait !== 'string') return { given: argument, final: false };
  if (!isElsewhere) return { given: wait, final: false };
  if (wait === 'final') return { given: argument, final: true };
  throw new CliError('the only value that --wait accepts is `final`', EXIT.usage);
}
