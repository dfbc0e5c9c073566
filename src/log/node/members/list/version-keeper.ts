import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { replacePrivateFile } from '../../../../common/files/sync-file.js';
import type { Hash } from '../../../../consensus/codec.js';
import {
  lastRecoveryTime,
  readVersions,
  versionText,
  versionZero,
  type ListVersions,
} from '../../../consensus/membership/version.js';
import type { SignedVote } from '../../../consensus/membership/vote.js';
import { ConfigError } from '../../../../node/base/config/node-config.js';
import { whyUnreadable } from '../../../../node/base/config/wording.js';
import type { Database } from '../../../../node/base/storage/database.js';
import { openStoredText, type StoredText } from '../../../../node/base/storage/stored-text.js';
import { voteSchema } from '../record/vote-file.js';

export const VERSIONS_FILE = 'versions.json';

const schema = z.object({
  /** The texts of version 1 and its successors. */
  versions: z.array(z.string()),
  commits: z.record(z.string(), z.array(voteSchema)),
});

export interface KeptVersions {
  readonly versions: ListVersions;
  /**
   * Maps a version's id to the commit votes that ended that version by making its handover block final. Peers that are
   * still in that version need these votes.
   */
  readonly commits: Readonly<Record<string, readonly SignedVote[]>>;
}

interface Copy {
  readonly text: string;
  readonly kept: KeptVersions;
}

/**
 * Stores the versions of the member list in the database and, on a member's node, also in a file next to the key. If
 * the database is restored from a backup or the key's folder is replaced, the other copy keeps the node from returning
 * to an earlier version.
 */
export class VersionKeeper {
  readonly #stored: StoredText;
  readonly #path: string | undefined;
  #areCopiesEqual = false;

  /** @param votesPath the path of the vote record of this node's member. */
  constructor(
    database: Database,
    private readonly genesis: Hash,
    votesPath: string | undefined,
  ) {
    this.#stored = openStoredText(database, 'member_history');
    this.#path = votesPath && join(dirname(votesPath), VERSIONS_FILE);
  }

  /**
   * Returns the newer of the two copies, or undefined in version 0.
   * @throws ConfigError if either copy is corrupt.
   */
  load(): KeptVersions | undefined {
    return this.#newerCopy()?.kept;
  }

  /**
   * Writes a lost or stale copy again, and reports whether there was one. Once the copies are equal, later calls only
   * check that the file exists.
   */
  repair(): boolean {
    if (this.#path === undefined || (this.#areCopiesEqual && existsSync(this.#path))) return false;
    const text = this.#newerCopy()?.text;
    if (text === undefined) return false;
    const isDatabaseStale = this.#stored.load() !== text;
    const isFileStale = this.#readFile() !== text;
    if (isDatabaseStale) this.#stored.save(text, 'now');
    if (isFileStale) replacePrivateFile(this.#path, text);
    this.#areCopiesEqual = true;
    return isDatabaseStale || isFileStale;
  }

  /** Returns once both copies are on disk. */
  save({ versions, commits }: KeptVersions): void {
    const text = JSON.stringify({ versions: versions.slice(1).map(versionText), commits });
    this.#stored.save(text, 'now');
    if (this.#path !== undefined) replacePrivateFile(this.#path, text);
  }

  #newerCopy(): Copy | undefined {
    const inDatabase = this.#parse(this.#stored.load(), 'the member list in the database', 'restore a backup');
    const inFile = this.#parse(
      this.#readFile(),
      this.#path,
      'give each network a folder of its own, or move this file away',
    );
    if (inFile === undefined || inDatabase === undefined) return inFile ?? inDatabase;
    // Prefer the copy with the later recovery. Length only breaks a tie, because a recovery can install fewer
    // versions than it abandons.
    const lead =
      lastRecoveryTime(inFile.kept.versions) - lastRecoveryTime(inDatabase.kept.versions) ||
      inFile.kept.versions.length - inDatabase.kept.versions.length;
    return lead > 0 ? inFile : inDatabase;
  }

  #readFile(): string | undefined {
    try {
      return this.#path && readFileSync(this.#path, 'utf8');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw new ConfigError([`${this.#path} ${whyUnreadable(error)}`]);
    }
  }

  #parse(text: string | undefined, name: string | undefined, advice: string): Copy | undefined {
    if (text === undefined) return undefined;
    try {
      const { versions: texts, commits } = schema.parse(JSON.parse(text));
      const versions = readVersions(versionZero(this.genesis, []), texts);
      if (versions !== undefined) return { text, kept: { versions, commits } };
    } catch {
      // Reported below.
    }
    throw new ConfigError([`${name} is corrupt, or belongs to another network: ${advice}`]);
  }
}
