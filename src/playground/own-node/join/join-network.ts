import type { ClientOptions } from '../../../cli/ask/client-command.js';
import type { Terminal } from '../../../cli/output/terminal.js';

export interface JoinOptions extends ClientOptions {
  readonly name?: string;
  readonly peer?: string;
  readonly verbose?: boolean;
}

export function joinNetwork(
  _command: string,
  _options: JoinOptions,
  _terminal: Terminal,
  _signal: AbortSignal,
): Promise<void> {
  return Promise.reject(new Error('to be written'));
}
