import { createHash } from 'node:crypto';
import { FileWatch } from '../../base/common/file-watch.js';
import type { Scope } from '../../../common/scope.js';
import { ConfigError } from '../../base/config/node-config.js';
import { UNNAMED_TOKEN, readTokenFile, type NamedToken, type TokenSettings } from '../../base/config/token-file.js';

/** What the node knows about the program or person that has a token. */
export interface Holder extends Omit<NamedToken, 'spellings'> {
  readonly scope: Scope;
}

/** The valid tokens: `http.write_token`, and those of `http.write_tokens_file`. */
export class Tokens {
  /** Called after each check for changes. */
  onPoll: (() => void) | undefined;
  readonly #watch: FileWatch | undefined;
  /**
   * Holders by the hash of their token. With the token itself as the key, the time that a lookup takes could reveal
   * parts of a valid token.
   */
  readonly #holders = new Map<string, Holder>();
  #problem: string | undefined;

  /** @throws ConfigError if the file is not usable. */
  constructor(private readonly settings: TokenSettings) {
    const { writeTokensFile: path } = settings;
    this.#watch = path === undefined ? undefined : new FileWatch(path);
    this.#load();
    if (this.#problem !== undefined) throw new ConfigError([this.#problem]);
  }

  /** The holders, with one element per distinct name. */
  get holders(): Holder[] {
    return [...new Map([...this.#holders.values()].map((holder) => [holder.name, holder])).values()];
  }

  /**
   * Why the token file is currently unusable, or undefined if it is usable. While it is unusable, the tokens that were
   * last loaded stay valid.
   */
  get problem(): string | undefined {
    return this.#problem;
  }

  find(digest: string): Holder | undefined {
    return this.#holders.get(digest);
  }

  /**
   * Reloads the file if it has changed.
   * @returns whether it was reloaded.
   */
  poll(): boolean {
    const hasChanged = this.#watch?.hasChanged() === true;
    if (hasChanged) this.#load();
    this.onPoll?.();
    return hasChanged;
  }

  #load(): void {
    const { writeToken, writeTokensFile: path } = this.settings;
    const named = path === undefined ? [] : readTokenFile(path);
    this.#problem = typeof named === 'string' ? `${path} ${named}` : undefined;
    if (typeof named === 'string') return;
    this.#holders.clear();
    if (writeToken !== undefined) {
      this.#holders.set(digestOf(writeToken), { name: UNNAMED_TOKEN, scope: 'admin', dailyBytes: undefined });
    }
    // The file's tokens come last and so take precedence. This lets the file give a name, a scope and a quota to the
    // token in `http.write_token`.
    for (const { spellings, scope = 'admin', ...rest } of named) {
      for (const token of spellings) this.#holders.set(digestOf(token), { ...rest, scope });
    }
  }
}

export function digestOf(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}
