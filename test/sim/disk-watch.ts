import { hashFromBytes } from '../../src/consensus/codec.js';
import { readCheckpoint, type Cosignature } from '../../src/log/consensus/proofs/log/checkpoint.js';
import { Cosigners } from '../../src/log/node/members/log/cosigners.js';
import type { KeptVotes } from '../../src/log/node/members/record/vote-file.js';
import { decodeMessage, type BodyOf } from '../../src/node/core/peers/protocol/messages.js';
import { decodeVersionId } from '../../src/log/node/members/gossip/vote-codec.js';
import type { Dialect } from '../support/dialects.js';
import { testKey } from '../support/signing.js';
import type { SimDisk } from '../support/sim-disk.js';
import type { SimNetwork } from '../support/sim-network.js';

/**
 * Inspects every message that a member sends, including responses, without changing it. Reports a violation if a power
 * cut could make the member lose one of the signatures that it sent, or the block that it signed.
 */
export function watchDisk(net: SimNetwork, name: string, disk: SimDisk): Dialect {
  const ownKey = Buffer.from(testKey(name).publicKey);
  // Matches by key, because a later key of the member has the same name but another disk.
  const own = new Cosigners([{ name, key: ownKey.toString('hex') }]);
  const isOwn = (signature: Cosignature, text: string): boolean => own.check(signature, text) !== undefined;
  const checked = new Set<string>();
  const isFirstTime = (signature: string): boolean => !checked.has(signature) && Boolean(checked.add(signature));
  const isSynced = (text: string): boolean => [...disk.syncedRecords].some((record) => record.includes(text));
  // The record keeps only the last vote of each kind, which also forbids new votes in earlier rounds of the same
  // version.
  const isSuperseded = ({ commit, round }: BodyOf<'votes'>['votes'][number], versionId: string): boolean => {
    const record = [...disk.syncedRecords].findLast((line) => line.includes(`"genesis":"${versionId}"`));
    const { own = [] } = JSON.parse(record ?? '{}') as Partial<KeptVotes>;
    return own.some((later) => (later.kind === 'commit') === commit && later.round > round);
  };
  const report = (what: string): void => void net.violations.push(`${name} sent ${what}`);

  const check = ({ votes, checkpoints, version }: BodyOf<'votes'>): void => {
    const versionId = decodeVersionId(version, net.node(name).chain.genesis.hash);
    for (const vote of votes.filter(({ key }) => ownKey.equals(key))) {
      const signature = Buffer.from(vote.signature).toString('hex');
      if (!isFirstTime(signature)) continue;
      if (!isSynced(signature) && !isSuperseded(vote, versionId)) report('a vote that is not synced to its record');
      const block = net.node(name).chain.node(hashFromBytes(vote.hash));
      if (block === undefined || block.id > disk.syncedBlockId) report('a vote for a block that is not synced');
    }
    for (const { text, signatures } of checkpoints.map(readCheckpoint)) {
      const isNew = signatures.some((signature) => isOwn(signature, text) && isFirstTime(signature.line));
      if (isNew && !isSynced(JSON.stringify(text))) report('a cosignature that is not synced to its record');
    }
  };
  return {
    incoming: (bytes) => bytes,
    outgoing(bytes) {
      const { body } = decodeMessage(bytes);
      if (body?.$case === 'votes' && !net.dead.includes(name)) check(body.value);
      return [bytes];
    },
  };
}
