// Names the authors of entries from an allowed_signers file. A name is only a label, and never makes a key a member.
import type { Hash } from '../codec.js';
import { isForNetwork, type SignerFile, type SignerLine } from './allowed-signers.js';

export interface AuthorName {
  readonly name: string;
  /** `early` and `expired` mean that the time is outside the key's validity dates. */
  readonly status: 'valid' | 'stolen' | 'early' | 'expired';
}

/** One line's name for a key, in a form that JSON can carry. The times are inclusive, in seconds since the epoch. */
export interface AuthorKey {
  /** A fingerprint. */
  readonly key: string;
  readonly name: string;
  readonly validAfter: number | null;
  readonly validBefore: number | null;
  readonly isStolen: boolean;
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
    return nameAt(this.#itemsOf(key), timeSeconds);
  }

  all(): AuthorKey[] {
    return [...this.#linesByKey.keys()].flatMap((key) => (key === undefined ? [] : this.#itemsOf(key)));
  }

  /** Returns the fingerprints of all keys with this name, including expired and stolen ones. */
  keysOf(name: string): string[] {
    return [...this.#linesByKey].flatMap(([key, lines]) =>
      key !== undefined && lines.some(({ names }) => names.includes(name)) ? [key] : [],
    );
  }

  #itemsOf(key: string): AuthorKey[] {
    return (this.#linesByKey.get(key) ?? []).map(({ names, validAfter, validBefore }) => ({
      key,
      name: names[0]!,
      validAfter: validAfter === 0 ? null : validAfter,
      validBefore: validBefore === Infinity ? null : validBefore,
      isStolen: this.#stolen.has(key),
    }));
  }
}

/** @param items all items of one key. */
export function nameAt(items: readonly AuthorKey[], timeSeconds: number): AuthorName | undefined {
  const timing = ({ validAfter, validBefore }: AuthorKey): AuthorName['status'] => {
    if (timeSeconds < (validAfter ?? 0)) return 'early';
    return timeSeconds <= (validBefore ?? Infinity) ? 'valid' : 'expired';
  };
  const item = items.find((one) => timing(one) === 'valid') ?? items[0];
  return item && { name: item.name, status: item.isStolen ? 'stolen' : timing(item) };
}

/** The status comes first, so that it survives when a long name is cut. */
export function authorLabel({ name, status }: AuthorName): string {
  return status === 'valid' ? name : `${status}: ${name}`;
}
