import { endorsementBytes } from '../../../src/log/consensus/membership/endorsement.js';
import { votersIn } from '../../../src/log/consensus/membership/member-file.js';
import { hasKey, inForce, isRetired, versionOf, versionText } from '../../../src/log/consensus/membership/version.js';
import type { ListVersions, ListedMember } from '../../../src/log/consensus/membership/version.js';
import { readOwnKey, type OwnKey } from '../../../src/consensus/private-key.js';
import { signVote, type SignedVote } from '../../../src/log/consensus/membership/vote.js';
import { decodeMessage, encodeMessage, type BodyOf } from '../../../src/node/core/peers/protocol/messages.js';
import { encodeSigned, encodeVersionId, encodeVote, hexOf } from '../../../src/log/node/members/gossip/vote-codec.js';
import type { Dialect } from '../../support/dialects.js';
import { keyFileOf, testKey } from '../../support/signing.js';
import type { Companies } from './companies.js';
import { keyOf } from './list-files.js';

export const THIEF = 'thief';
const FORGED_ROUND = 900;

type StolenKey = ListedMember & { readonly secret: OwnKey };

/**
 * A malicious follower that obtains each retired key once no honest node trusts that key any more. Before each response
 * it sends forged commits, and forged versions with endorsements.
 */
export class Thief implements Dialect {
  readonly #stolenKeys = new Map<string, StolenKey>();
  /** Every node that ever existed. The key of a removed node can still be stolen. */
  readonly #seen = new Set<string>();
  #forgeries: Uint8Array[] = [];

  constructor(private readonly companies: Companies) {}

  incoming(bytes: Uint8Array): Uint8Array {
    return bytes;
  }

  outgoing(bytes: Uint8Array): Uint8Array[] {
    const { body } = decodeMessage(bytes);
    const isResponse = body?.$case === 'votes' && body.value.endorsements.length > 0;
    if (!isResponse) return [bytes];
    this.companies.net.count('forged messages', this.#forgeries.length);
    return [...this.#forgeries, bytes];
  }

  /** Collects the keys that have retired since the last call, and prepares new forgeries. */
  prepare(): void {
    const { dice, newest, net } = this.companies;
    this.#steal();
    if (this.#stolenKeys.size === 0 || net.dead.includes(THIEF)) return;
    const { chain } = net.node(THIEF);
    const block = dice.pick(chain.state.tree.at(dice.below(chain.tip.height + 1))).hash;
    const forkAt = dice.below(newest.length);
    this.#forgeries = [
      ...[newest[0], dice.pick(newest), inForce(newest)].map(({ id }) => this.#commits(id, block)),
      this.#forge([newest[0], ...newest.slice(1, forkAt + 1)], block),
      this.#forge([newest[0], ...newest.slice(1, 2)], block),
    ];
  }

  /**
   * Replays the genuine commits that ended each version as votes of the version in force. Honest nodes ban the thief
   * for this.
   */
  replay(): void {
    const { newest } = this.companies;
    const membership = this.companies.membershipOf(this.companies.honest[0]!);
    const commits = newest.map(({ id }) => membership.commitsThatEnded(id));
    this.#forgeries = commits.map((votes) => this.#message(inForce(newest).id, { votes: votes.map(encodeVote) }));
  }

  #steal(): void {
    const { companies } = this;
    for (const name of companies.names) this.#seen.add(name);
    for (const node of this.#seen) {
      const key = keyOf(node);
      const isRetiredAt = (name: string): boolean => {
        const [{ versions, file }, onDisk] = [companies.membershipOf(name), companies.fileOf(name)];
        if (versions.length > 1) return isRetired(versions, key);
        return [file.keys, onDisk].every((keys) => hasKey(keys, key) && !hasKey(votersIn(keys), key));
      };
      if (this.#stolenKeys.has(key) || !companies.honest.every(isRetiredAt)) continue;
      this.#stolenKeys.set(key, { name: node, key, secret: readOwnKey(keyFileOf(testKey(node))) as OwnKey });
    }
  }

  #commits(versionId: string, hash: string): Uint8Array {
    const commit = { kind: 'commit', round: FORGED_ROUND, source: FORGED_ROUND, hash } as const;
    const sign = ({ name, secret }: StolenKey): SignedVote => signVote({ ...commit, member: name }, secret, versionId);
    return this.#message(versionId, { votes: [...this.#stolenKeys.values()].map(sign).map(encodeVote) });
  }

  /** Continues genuine versions with versions of the retired keys, until no other series is as long. */
  #forge(start: ListVersions, block: string): Uint8Array {
    const stolenKeys = [...this.#stolenKeys.values()];
    let versions = start;
    while (versions.length <= this.companies.newest.length) {
      const proposal = {
        number: versions.length,
        after: inForce(versions).id,
        members: stolenKeys,
        recovery: undefined,
      };
      versions = [...versions, versionOf({ ...proposal, stolen: [], dated: [], past: [] }, block, 1)];
    }
    const { id } = inForce(versions);
    return this.#message(id, {
      history: versions.slice(1).map(versionText),
      endorsements: stolenKeys.map(({ key, secret }) =>
        encodeSigned({ key, signature: hexOf(secret.sign(endorsementBytes(id))) }),
      ),
    });
  }

  #message(versionId: string, content: Partial<BodyOf<'votes'>>): Uint8Array {
    const version = encodeVersionId(versionId, this.companies.newest[0].id);
    const empty = {
      votes: [],
      checkpoints: [],
      asks: 0n,
      answer: undefined,
      history: [],
      endorsements: [],
    };
    return encodeMessage({ id: 0, inReplyTo: 0, body: { $case: 'votes', value: { ...empty, version, ...content } } });
  }
}
