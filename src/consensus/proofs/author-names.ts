// Names the authors of entries from an allowed_signers file. A name is only a label, and never makes a key a member.
import type { Hash } from '../codec.js';
import { isForNetwork, isValidAt, type SignerFile, type SignerLine } from './allowed-signers.js';

export interface AuthorName {
  readonly name: string;
  /** `early` and `expired` mean that the time is outside the key's validity dates. */
  readonly status: 'valid' | 'stolen' | 'early' | 'expired';
}

export class AuthorNames {
  readonly #linesByKey: ReadonlyMap<string | undefined, readonly SignerLine[]>;
  readonly #stolen: ReadonlySet<string | undefined>;

  constructor({ lines, stolen }: SignerFile, genesis: Hash) {
    const usable = [...lines, ...stolen]
      .map((line) => ({ ...line, names: line.names.filter((name) => !name.startsWith('!')) }))
      .filter((line) => line.names.length > 0 && isForNetwork(line, genesis));
    this.#linesByKey = Map.groupBy(usable, ({ fingerprint }) => fingerprint);
    // A thief can use a key in every namespace.
    this.#stolen = new Set(stolen.map(({ fingerprint }) => fingerprint));
  }

  /** @param key a fingerprint. */
  nameOf(key: string, timeSeconds: number): AuthorName | undefined {
    const lines = this.#linesByKey.get(key) ?? [];
    const line = lines.find((one) => isValidAt(one, timeSeconds)) ?? lines[0];
    if (line === undefined) return undefined;
    const name = line.names[0]!;
    if (this.#stolen.has(key)) return { name, status: 'stolen' };
    if (isValidAt(line, timeSeconds)) return { name, status: 'valid' };
    return { name, status: timeSeconds < line.validAfter ? 'early' : 'expired' };
  }

  /** Returns the fingerprints of all keys with this name, including expired and stolen ones. */
  keysOf(name: string): string[] {
    return [...this.#linesByKey].flatMap(([key, lines]) =>
      key !== undefined && lines.some(({ names }) => names.includes(name)) ? [key] : [],
    );
  }
}

/** The status comes first, so that it survives when a long name is cut. */
export function authorLabel({ name, status }: AuthorName): string {
  return status === 'valid' ? name : `${status}: ${name}`;
}
