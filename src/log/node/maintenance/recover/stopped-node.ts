import { basename, dirname, join, resolve } from 'node:path';
import type { Hash } from '../../../../consensus/codec.js';
import { votersIn, type FileKey } from '../../../consensus/membership/member-file.js';
import { RecoveryError } from '../../../consensus/membership/recovery-plan.js';
import type { NodeKnowledge } from '../../../consensus/membership/recovery-review.js';
import { inForce, versionZero, type ListVersions, type MemberKey } from '../../../consensus/membership/version.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { LoadingReport } from '../../../../node/core/chain/loading/load-incrementally.js';
import { createLogger } from '../../../../node/base/common/logging/logger.js';
import { paramsOf } from '../../../../node/base/config/consensus-params.js';
import type { MembersSection, NodeConfig } from '../../../../node/base/config/node-config.js';
import { VERSIONS_FILE, VersionKeeper } from '../../members/list/version-keeper.js';
import { ListFile } from '../../members/list/list-file.js';
import { voteFileOf } from '../../members/record/open-record.js';
import { openPastVotes } from '../../members/record/past-votes.store.js';
import { openSaveCounter } from '../../members/record/save-counter.store.js';
import { UnfinishedInstall } from '../../members/record/unfinished-install.js';
import { pinnedListOf } from '../../members/version-zero/pinned-list.js';
import type { KeptVotes } from '../../members/record/vote-file.js';
import { offlineChain } from '../../../../node/maintenance/offline-chain.js';
import { DATABASE_FILE } from '../../../../node/base/storage/data-files.js';
import { hasDatabase } from '../../../../node/base/storage/database-file.js';
import { openDatabase, type Database } from '../../../../node/base/storage/database.js';
import { keepOwner } from '../../../../node/base/storage/keep-owner.js';

/** The chain, the member list and the vote record of a node whose data directory this process has locked. */
export class StoppedNode implements NodeKnowledge {
  readonly file: readonly FileKey[];
  readonly versions: ListVersions;
  readonly isPinned: boolean;
  readonly final: Hash;
  readonly hasContradiction: boolean;
  readonly #versionKeeper: VersionKeeper;
  readonly #record: KeptVotes | undefined;

  constructor(
    private readonly config: NodeConfig,
    list: NonNullable<MembersSection['list']>,
    private readonly database: Database,
    readonly chain: ChainService,
  ) {
    const network = this.chain.genesis.hash;
    this.file = new ListFile(list.path, list.file, network).keys;
    const loaded = voteFileOf(config)?.load(network);
    this.#record = loaded === 'new' ? undefined : loaded;
    const pinned = pinnedListOf(this.#record, this.file);
    this.isPinned = pinned !== undefined;
    this.#versionKeeper = new VersionKeeper(database, network, config.members.votesPath);
    this.versions = this.#versionKeeper.load()?.versions ?? [
      versionZero(network, pinned?.members ?? votersIn(this.file)),
    ];
    const version = inForce(this.versions);
    const record = this.#record?.genesis === version.id ? this.#record : undefined;
    // Either the vote record or the database may be an old copy, so use whichever has the later final block.
    const [commit] = openPastVotes(database, version.id, network).lastFinal();
    const isDatabaseAhead = commit !== undefined && commit.round > (record?.final.round ?? 0);
    this.final = isDatabaseAhead ? commit.hash : (record?.final.hash ?? version.block);
    this.hasContradiction = record?.contradiction !== undefined;
  }

  /** The id of the member list version whose installation was interrupted, if any. */
  get unfinishedInstall(): string | undefined {
    return new UnfinishedInstall(this.database).versionId;
  }

  /**
   * Activates the last of `versions`. If this method is interrupted, the node refuses to start until
   * the installation is repeated.
   */
  install(versions: ListVersions): void {
    const { id, block, members } = inForce(versions);
    const marker = new UnfinishedInstall(this.database);
    marker.begin(id);
    this.#versionKeeper.save({ versions, commits: this.#versionKeeper.load()?.commits ?? {} });
    // If the node already has a vote record for this member list version, keep it. The node may have lost only its
    // versions, in which case the record may contain votes.
    if (this.#record?.genesis !== id) {
      const counter = openSaveCounter(this.database);
      const saves = Math.max(counter.load(), this.#record?.saves ?? 0) + 1;
      const start = { round: 0, hash: block, votes: [] };
      voteFileOf(this.config)?.save({
        genesis: id,
        network: versions[0].id,
        isRecovering: false,
        lists: [members.map(({ name }) => name)],
        own: [],
        certified: start,
        final: start,
        forgotten: 0,
        saves,
      });
      counter.save(saves);
    }
    marker.end();
  }
}

/** Returns this node's public member key, or undefined if the node is not a member. */
export function ownKeyOf({ members: { key } }: NodeConfig): MemberKey | undefined {
  return key && Buffer.from(key.publicKey).toString('hex');
}

interface OpenOptions {
  /**
   * Whether to create the database if it is missing. If false, a missing database is an error, because the
   * configuration probably names the wrong directory.
   */
  readonly mayBeNew: boolean;
  readonly report: LoadingReport | undefined;
}

/**
 * Runs `work` with the data directory locked.
 * @throws DataDirInUseError if the node is running; RecoveryError; ConfigError
 */
export async function withStoppedNode<T>(
  config: NodeConfig,
  { mayBeNew, report }: OpenOptions,
  work: (node: StoppedNode) => T | Promise<T>,
): Promise<T> {
  const { list } = config.members;
  if (list === undefined) throw new RecoveryError('this node has no member list (members.list)');
  const dataDir = resolve(config.node.dataDir);
  if (!mayBeNew && !hasDatabase(join(dataDir, DATABASE_FILE))) {
    throw new RecoveryError(`there is no database in ${dataDir}: check --data-dir, or start and stop the node once`);
  }
  const recordPath = voteFileOf(config)?.path ?? join(dataDir, DATABASE_FILE);
  const handOvers = [keepOwner(dataDir), keepOwner(dirname(recordPath), [basename(recordPath), VERSIONS_FILE])];
  const { logger: log } = createLogger({ logLevel: 'silent', logFormat: 'json' });
  let database: Database | undefined;
  try {
    database = openDatabase(dataDir, log);
    const chain = await offlineChain(database, paramsOf(config), log, { report });
    return await work(new StoppedNode(config, list, database, chain));
  } finally {
    database?.close();
    for (const handOver of handOvers) handOver();
  }
}
