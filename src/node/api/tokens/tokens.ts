import { createHash } from 'node:crypto';
import { FileWatch } from '../../base/common/file-watch.js';
import { tryAgainLater } from '../../base/common/http-problem.js';
import type { OwnKey } from '../../../consensus/private-key.js';
import type { Scope } from '../../../common/scope.js';
import { ConfigError } from '../../base/config/node-config.js';
import {
  UNNAMED_TOKEN,
  readTokenFile,
  strayPunctuationWarnings,
  type NamedToken,
  type TokenSettings,
} from '../../base/config/token-file.js';
import { readTokenKey, tokenKeyProblem, type IsMemberKey } from '../../base/config/token-key.js';

const RETRY_AFTER_SECONDS = 10;

/** What the node knows about the program or person that has a token. */
export interface Holder extends Omit<NamedToken, 'spellings'> {
  readonly scope: Scope;
  /** The key at `keyPath`, or what is wrong with that file. Use Tokens.signingKeyOf() to sign. */
  readonly key?: OwnKey | string | undefined;
}

/** The valid tokens: `http.write_token`, and those of `http.write_tokens_file`. */
export class Tokens {
  /** Called after each check for changes. */
  onPoll: (() => void) | undefined;
  #watch: FileWatch | undefined;
  #watchedPaths: readonly string[] = [];
  /**
   * Holders by the hash of their token. With the token itself as the key, the time that a lookup takes could reveal
   * parts of a valid token.
   */
  readonly #holders = new Map<string, Holder>();
  #problem: string | undefined;
  #typos: readonly string[] = [];

  /** @throws ConfigError if the file or one of its keys is not usable. */
  constructor(
    private readonly settings: TokenSettings,
    private readonly isMemberKey: IsMemberKey,
  ) {
    this.#load();
    const problems = this.#problem === undefined ? this.keyProblems : [this.#problem];
    if (problems.length > 0) throw new ConfigError(problems);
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

  /** Likely mistakes in a file that is nevertheless in force. */
  get typos(): readonly string[] {
    return this.#typos;
  }

  /** An unusable key affects only its own token. If it stopped a reload, removed tokens would stay valid. */
  get keyProblems(): string[] {
    return [
      ...new Set(
        [...this.#holders.values()].flatMap((holder) => tokenKeyProblem(holder, this.isMemberKey, holder.key) ?? []),
      ),
    ];
  }

  /** @throws HttpProblem 503 `signing-key-unusable` */
  signingKeyOf(holder: Holder | undefined): OwnKey | undefined {
    if (holder?.key === undefined) return undefined;
    const { key, name } = holder;
    if (typeof key !== 'string' && !this.isMemberKey(key.publicKey)) return key;
    const reason = `the signing key of the token "${name}" cannot be used, and the node's log says why`;
    throw tryAgainLater(503, 'signing-key-unusable', reason, RETRY_AFTER_SECONDS);
  }

  find(digest: string): Holder | undefined {
    return this.#holders.get(digest);
  }

  /**
   * Reloads the file if it or one of its keys has changed.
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
    this.#typos = strayPunctuationWarnings(named);
    this.#holders.clear();
    if (writeToken !== undefined) {
      this.#holders.set(digestOf(writeToken), { name: UNNAMED_TOKEN, scope: 'admin', dailyBytes: undefined });
    }
    // The file's tokens come last and so take precedence. This lets the file give a name, a scope and a quota to the
    // token in `http.write_token`.
    for (const { spellings, scope = 'admin', ...rest } of named) {
      const key = rest.keyPath && readTokenKey(rest.keyPath);
      for (const token of spellings) this.#holders.set(digestOf(token), { ...rest, scope, key });
    }
    const paths = [path, ...named.map(({ keyPath }) => keyPath)].filter((each) => each !== undefined);
    if (paths.join('\n') !== this.#watchedPaths.join('\n')) this.#watch = new FileWatch(...paths);
    this.#watchedPaths = paths;
  }
}

export function digestOf(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}
