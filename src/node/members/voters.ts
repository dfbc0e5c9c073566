import { createHash } from 'node:crypto';
import type { Hash } from '../../consensus/codec.js';
import { membersOf, type Member, type SignerLine } from '../../consensus/proofs/allowed-signers.js';
import { verifierKey } from '../../consensus/proofs/checkpoint.js';
import { fingerprintOf } from '../../consensus/ssh-signature.js';

/**
 * Who has a say in a network, by the lines of `members.txt`. A line with `valid-before` serves old proofs and certificates, and its
 * key has no new vote.
 */
export class Voters {
  /** In the order of the list. */
  readonly names: readonly string[];
  /** With those of the past, whose signatures of the log still count. */
  readonly members: readonly Member[];
  /** Tells whether two nodes have the same list: SHA-256 over names and voting keys, as hex digits. */
  readonly digest: string;
  /** Names by the fingerprints of their keys, and of those that have only old votes. */
  readonly #byKey: ReadonlyMap<string, string>;
  readonly #voting: ReadonlySet<string>;

  constructor(lines: readonly SignerLine[], genesis: Hash) {
    const able = lines.filter((line) => line.fingerprint !== undefined);
    const voting = able.filter((line) => line.validBefore === Infinity);
    this.#voting = new Set(voting.map((line) => line.fingerprint!));
    const members = (this.members = membersOf(able, genesis));
    this.#byKey = new Map(members.flatMap(({ name, keys }) => keys.map((key) => [key.fingerprint!, name])));
    const rows = [...this.#byKey].filter(([key]) => this.#voting.has(key));
    this.names = [...new Set(rows.map(([, name]) => name))];
    const text = rows.map(([key, name]) => `${name} ${key}\n`).sort();
    this.digest = createHash('sha256').update(text.join('')).digest('hex');
  }

  /** Whose key signed a vote, perhaps before it was replaced? @param key 64 hex digits. */
  nameOf(key: string): string | undefined {
    return this.#byKey.get(fingerprintOf(Buffer.from(key, 'hex')));
  }

  /** The voting key of a member, for monitors of the log. */
  verifierKeyOf(name: string): string {
    const { keys } = this.members.find((member) => member.name === name)!;
    return verifierKey(name, keys.find((key) => this.#voting.has(key.fingerprint!))!.publicKey);
  }

  /** Who votes with this key now? */
  voterOf(key: string): string | undefined {
    return this.#voting.has(fingerprintOf(Buffer.from(key, 'hex'))) ? this.nameOf(key) : undefined;
  }
}
