import { closeSync, fdatasyncSync, openSync, readFileSync, statSync, writeSync } from 'node:fs';
import { z } from 'zod';
import { checkSync, replacePrivateFile } from '../../../../common/files/sync-file.js';
import type { Hash } from '../../../../consensus/codec.js';
import { MAX_ROUND, type VoteRecord } from '../../../consensus/membership/finality.js';
import type { SignedVote } from '../../../consensus/membership/vote.js';
import { EMPTY_VOTES } from '../../../../node/base/log/member-files.js';
import { ConfigError } from '../../../../node/base/config/node-config.js';
import { whyUnreadable } from '../../../../node/base/config/wording.js';

const hex = (digits: number): z.ZodString => z.string().regex(new RegExp(`^[0-9a-f]{${digits}}$`));
const round = z.int().min(0).max(MAX_ROUND);
export const voteSchema = z.object({
  member: z.string(),
  kind: z.enum(['prepare', 'commit']),
  round,
  source: round,
  hash: hex(64),
  key: hex(64),
  signature: hex(128),
});
const certificate = z.object({ round, hash: hex(64), votes: z.array(voteSchema) });
const schema = z.object({
  /** The id of the list version that the votes belong to. For version 0, that is the genesis hash. */
  genesis: hex(64),
  /** The genesis hash. Records of minichain 0.2 lack this field and the other optional fields. */
  network: hex(64).optional(),
  /** Whether `own` may lack votes. */
  isRecovering: z.boolean().optional(),
  /** The members of version 0. `isReleased` decides nothing. It is written because 2.1 requires it after a downgrade. */
  zero: z
    .object({ members: z.array(z.object({ name: z.string(), key: hex(64) })), isReleased: z.boolean().optional() })
    .optional(),
  /**
   * The member lists under which the node votes, each as an array of names. Normally there is one. In version 0 there
   * are two while a change of one member is not final yet.
   */
  lists: z.array(z.array(z.string())),
  own: z.array(voteSchema),
  certified: certificate,
  final: certificate,
  forgotten: round,
  contradiction: certificate.optional(),
  /** The number of saves so far. */
  saves: z.int().min(0).optional(),
  /** The last checkpoint of the log that this member has signed. */
  signed: z.object({ size: z.int(), text: z.string() }).optional(),
});

export type KeptVotes = VoteRecord<SignedVote> & Omit<z.output<typeof schema>, keyof VoteRecord<SignedVote>>;
export type PinnedList = NonNullable<KeptVotes['zero']>;

/**
 * Reports whether the record pins a list. Records of minichain 0.2, which have no save counter, always count as pinned.
 */
export function isPinned(record: KeptVotes | undefined): record is KeptVotes {
  return record !== undefined && (record.zero !== undefined || record.saves === undefined);
}

/**
 * A new file is padded with spaces, which later records overwrite. The file does not grow, so a sync writes no file
 * system metadata.
 */
const MIN_FILE_BYTES = 256 * 1024;
const MIN_RECORDS_PER_FILE = 16;
/**
 * After a power failure, any disk sector of the last write may still contain the file's padding of spaces. This string
 * detects such a sector, because no record contains this many spaces in a row.
 */
const UNWRITTEN_SECTOR = ' '.repeat(512);

/** Identifies the file that this process wrote, and the offset for its next record. */
interface OpenSpace {
  readonly inode: number;
  readonly size: number;
  readonly offset: number;
}

/**
 * The record of this member's votes. The file is stored next to the key and must not be backed up, because a member
 * with an old record could contradict itself. Each line is a whole record, and the last line is the current one. Adding
 * a line takes one sync, whereas replacing the file takes three.
 */
export class VoteFile {
  /**
   * The free space in the file. Undefined after the node starts or a save fails, because the file's last line may then
   * be incomplete.
   */
  #space: OpenSpace | undefined;

  constructor(readonly path: string) {}

  /**
   * Returns the last record, `new` for a key that has never voted, or undefined if the file does not exist.
   * @throws ConfigError if the file is corrupt or belongs to another network.
   */
  load(genesis: Hash): KeptVotes | 'new' | undefined {
    let text: string;
    try {
      text = readFileSync(this.path, 'utf8');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw new ConfigError([`${this.path} ${whyUnreadable(error)}`]);
    }
    if (text === EMPTY_VOTES) return 'new';
    try {
      const record = schema.parse(JSON.parse(lastCompleteLine(text)));
      if ((record.network ?? record.genesis) === genesis) return record;
    } catch {
      // Reported below.
    }
    const advice = 'give each network a folder of its own, or move this file away: the member then asks the others';
    throw new ConfigError([`${this.path} is corrupt, or belongs to another network: ${advice}`]);
  }

  /** Copies the content into a new file. The save count stays the same, so an old record is still detected. */
  rewrite(): void {
    replacePrivateFile(this.path, readFileSync(this.path));
  }

  /** Returns once the record is on disk. */
  save(record: KeptVotes): void {
    const line = Buffer.from(`${JSON.stringify(record)}\n`);
    const space = this.#space;
    this.#space = undefined;
    this.#space = (space && this.#add(line, space)) ?? this.#replace(line);
  }

  /**
   * Writes the line into the free space. Returns undefined if the file is full, or is no longer the file that this
   * process wrote.
   */
  #add(line: Buffer, space: OpenSpace): OpenSpace | undefined {
    if (space.offset + line.length > space.size) return undefined;
    const stats = statSync(this.path, { throwIfNoEntry: false });
    if (stats?.ino !== space.inode || stats.size !== space.size) return undefined;
    const handle = openSync(this.path, 'r+');
    try {
      if (writeSync(handle, line, 0, line.length, space.offset) < line.length) throw new Error('incomplete write');
      checkSync(this.path, () => fdatasyncSync(handle));
      return { ...space, offset: space.offset + line.length };
    } finally {
      closeSync(handle);
    }
  }

  #replace(line: Buffer): OpenSpace {
    const content = Buffer.alloc(Math.max(MIN_FILE_BYTES, MIN_RECORDS_PER_FILE * line.length), ' ');
    line.copy(content);
    replacePrivateFile(this.path, content);
    return { inode: statSync(this.path).ino, size: content.length, offset: line.length };
  }
}

/**
 * Returns the last fully written record. Skipping a torn line is safe, because its votes never left the node. Early
 * releases wrote a single record without a line break.
 */
function lastCompleteLine(text: string): string {
  const lines = text.split('\n').slice(0, -1);
  const last = lines.at(-1) ?? text;
  const isTorn = last.startsWith(' ') || last.includes(UNWRITTEN_SECTOR);
  return (isTorn ? lines.at(-2) : undefined) ?? last;
}
