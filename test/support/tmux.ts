import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { waitFor } from './wait.js';

export interface TmuxOptions {
  readonly columns?: number;
  readonly rows?: number;
  readonly env?: Readonly<Record<string, string>>;
}

/** A shell in a real terminal. A test can read its screen and type into it. */
export class Tmux {
  readonly #socket = `minichain-${randomUUID()}`;

  /** @param command the command that starts the shell. */
  constructor(command: string, { columns = 80, rows = 24, env = {} }: TmuxOptions = {}) {
    const size = ['-x', String(columns), '-y', String(rows)];
    const variables = Object.entries({ LANG: 'C.UTF-8', ...env }).flatMap(([name, value]) => [
      '-e',
      `${name}=${value}`,
    ]);
    this.#run('-f', '/dev/null', 'new-session', '-d', ...size, ...variables, command);
  }

  /** The lines of the screen, without trailing spaces. */
  get lines(): string[] {
    return this.#run('capture-pane', '-p').replace(/\n+$/, '').split('\n');
  }

  get text(): string {
    return this.lines.join('\n');
  }

  /** Like `text`, but with colour escape sequences. */
  get coloured(): string {
    return this.#run('capture-pane', '-p', '-e');
  }

  /** Whether the alternate screen is active, and whether the cursor is visible. */
  get modes(): { readonly isAlternate: boolean; readonly hasCursor: boolean } {
    const [alternate, cursor] = this.#run('display-message', '-p', '#{alternate_on} #{cursor_flag}').trim().split(' ');
    return { isAlternate: alternate === '1', hasCursor: cursor === '1' };
  }

  /** Types keys by their tmux names, such as "Enter", "C-c" or "Tab". Other strings are typed literally. */
  keys(...keys: readonly string[]): void {
    this.#run('send-keys', '--', ...keys);
  }

  resize(columns: number, rows: number): void {
    this.#run('resize-window', '-x', String(columns), '-y', String(rows));
  }

  /**
   * Waits until the screen shows all of these parts at the same time. The rest of the screen may still change
   * afterwards.
   */
  async shows(...parts: readonly (string | RegExp)[]): Promise<void> {
    const isThere = (text: string, part: string | RegExp): boolean =>
      typeof part === 'string' ? text.includes(part) : part.test(text);
    try {
      await waitFor(
        `the screen shows ${parts.join(' and ')}`,
        () => {
          const { text } = this;
          return parts.every((part) => isThere(text, part));
        },
        60_000,
      );
    } catch (error) {
      throw new Error(`${(error as Error).message}; it shows\n${this.text}`, { cause: error });
    }
  }

  close(): void {
    try {
      // Use SIGKILL. After a mere SIGHUP, the shell would write its history while the test removes its home directory.
      process.kill(Number(this.#run('display-message', '-p', '#{pane_pid}')), 'SIGKILL');
      this.#run('kill-server');
    } catch {
      // The tmux server exits together with its shell, so it may already be gone.
    }
  }

  #run(...args: readonly string[]): string {
    return execFileSync('tmux', ['-u', '-L', this.#socket, ...args], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      // The test decides on colours and on the shell, regardless of the developer's environment.
      env: { ...process.env, NO_COLOR: undefined, FORCE_COLOR: undefined, SHELL: '/bin/sh' },
    });
  }
}
