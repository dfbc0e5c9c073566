import type { Hash } from '../../../../consensus/codec.js';
import { fingerprintOfFile } from '../../../consensus/membership/export.js';
import { fileKeysOf, votersIn, type FileKey } from '../../../consensus/membership/member-file.js';
import { isWellFormed } from '../../../consensus/membership/version.js';
import type { SignerFile } from '../../../../consensus/proofs/allowed-signers.js';
import { FileWatch } from '../../../../node/base/common/time/file-watch.js';
import { readMemberList } from '../../../../node/base/log/member-files.js';
import { ConfigError } from '../../../../node/base/config/node-config.js';

const NO_LIST = 'needs exactly one voting key for each member of this network: check the names and `namespaces`';

interface Content {
  readonly keys: readonly FileKey[];
  readonly fingerprint: string;
}

/** Watches members.txt. */
export class ListFile {
  #content: Content;
  #problem: string | undefined;
  #warnings: readonly string[];
  readonly #watch: FileWatch;

  /** @throws ConfigError if the file names no members of this network. */
  constructor(
    readonly path: string,
    atStart: SignerFile,
    private readonly genesis: Hash,
  ) {
    const content = this.#contentOf(atStart);
    if (typeof content === 'string') throw new ConfigError([`${path} ${content}`]);
    this.#content = content;
    this.#warnings = atStart.warnings;
    this.#watch = new FileWatch(path);
  }

  /** The keys in the last usable content of the file. */
  get keys(): readonly FileKey[] {
    return this.#content.keys;
  }

  get fingerprint(): string {
    return this.#content.fingerprint;
  }

  /** Why the file is currently unusable, or undefined if it is usable. */
  get problem(): string | undefined {
    return this.#problem;
  }

  get warnings(): string[] {
    return this.#warnings.map((warning) => `${this.path}: ${warning}`);
  }

  /** Rereads the file if it has changed, and reports whether the keys have changed. */
  poll(): boolean {
    if (!this.#watch.hasChanged()) return false;
    const file = readMemberList(this.path);
    this.#warnings = typeof file === 'string' ? [] : file.warnings;
    const content = typeof file === 'string' ? file : this.#contentOf(file);
    this.#problem = typeof content === 'string' ? `${this.path} ${content}` : undefined;
    if (typeof content === 'string' || content.fingerprint === this.fingerprint) return false;
    this.#content = content;
    return true;
  }

  #contentOf(file: SignerFile): Content | string {
    const keys = fileKeysOf(file, this.genesis);
    return isWellFormed(votersIn(keys)) ? { keys, fingerprint: fingerprintOfFile(keys, this.genesis) } : NO_LIST;
  }
}
