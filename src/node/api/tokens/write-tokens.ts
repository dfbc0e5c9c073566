import { createHash } from 'node:crypto';
import { FileWatch } from '../../base/common/file-watch.js';
import { ConfigError } from '../../base/config/node-config.js';
import { UNNAMED_TOKEN, readTokenFile, type NamedToken, type TokenSettings } from '../../base/config/token-file.js';

/** The holder of a write token. */
export type Writer = Omit<NamedToken, 'token'>;

/** The tokens that permit writes: `http.write_token`, and those of `http.write_tokens_file`. */
export class WriteTokens {
  readonly #watch: FileWatch | undefined;
  /**
   * Writers by the hash of their token. With the token itself as the key, the time that a lookup takes could reveal
   * parts of a valid token.
   */
  #writers = new Map<string, Writer>();
  #problem: string | undefined;

  /** @throws ConfigError if the file is not usable. */
  constructor(private readonly settings: TokenSettings) {
    const { writeTokensFile: path } = settings;
    this.#watch = path === undefined ? undefined : new FileWatch(path);
    this.#load();
    if (this.#problem !== undefined) throw new ConfigError([this.#problem]);
  }

  /** The writers, with one element per distinct name. */
  get writers(): Writer[] {
    return [...new Map([...this.#writers.values()].map((writer) => [writer.name, writer])).values()];
  }

  /**
   * Why the token file is currently unusable, or undefined if it is usable. While it is unusable, the tokens that were
   * last loaded stay valid.
   */
  get problem(): string | undefined {
    return this.#problem;
  }

  find(token: string): Writer | undefined {
    return this.#writers.get(digestOf(token));
  }

  /**
   * Reloads the file if it has changed.
   * @returns whether it was reloaded.
   */
  poll(): boolean {
    if (this.#watch?.hasChanged() !== true) return false;
    this.#load();
    return true;
  }

  #load(): void {
    const { writeToken, writeTokensFile: path } = this.settings;
    const named = path === undefined ? [] : readTokenFile(path);
    this.#problem = typeof named === 'string' ? `${path} ${named}` : undefined;
    if (typeof named === 'string') return;
    const unnamed = writeToken === undefined ? [] : [{ name: UNNAMED_TOKEN, token: writeToken, dailyBytes: undefined }];
    // The file's tokens come last and so take precedence. This lets the file give a name and a quota to the token in
    // `http.write_token`.
    this.#writers = new Map([...unnamed, ...named].map(({ token, ...writer }) => [digestOf(token), writer]));
  }
}

function digestOf(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}
