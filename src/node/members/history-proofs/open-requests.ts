import type { Hash } from '../../../consensus/codec.js';
import type { HistoryEntry } from '../../../consensus/history/line.js';
import { keysOf } from '../../../consensus/history/keys.js';
import { readRequest, statementKeyOf } from '../../../consensus/history/statement.js';
import { fingerprintOfKey, type ListVersions, type Version } from '../../../consensus/membership/version.js';
import type { ChainService } from '../../core/chain/chain.service.js';
import type { Logger } from '../../base/common/logger.js';
import { TokenBucket } from '../../base/common/token-bucket.js';
import { trustedMembers, versionAt, type FinalRequest } from './final-request.js';
import { ANSWER_RATE } from './limits.js';
import { tallyOf } from './tally.js';

interface OpenRequest {
  readonly request: FinalRequest;
  /** The first statement of each member, by name. */
  readonly texts: Map<string, string>;
  /** Members whose statement differs from the quorum's, and about whom a warning was already logged. */
  readonly named: Set<string>;
}

interface Requester {
  readonly bucket: TokenBucket;
  isOverLimit: boolean;
}

/**
 * Tracks recent requests and their statements, which it reads from the members' final entries in log order. The rate
 * limit and the maximum age bound the number of tracked requests. Logs a warning for each member whose statement
 * differs from the quorum's.
 */
export class OpenRequests {
  /** Open requests, oldest first. Each is stored under the `key` field that statements answering it have. */
  readonly #open = new Map<string, OpenRequest>();
  readonly #requesters = new Map<string, Requester>();

  constructor(
    private readonly chain: Pick<ChainService, 'node'>,
    private readonly log: Pick<Logger, 'warn'>,
  ) {}

  /** Processes a member's final entry. Returns a request if the entry is one that members should answer. */
  accept(entry: HistoryEntry, versions: ListVersions): FinalRequest | undefined {
    const query = readRequest(entry.data)?.query;
    if (query === undefined) {
      for (const key of keysOf(entry.data)) this.#acceptStatement(key, entry, versions);
      return undefined;
    }
    const { id, height, index, time } = entry;
    const version = versionAt(height, versions, this.chain);
    const member = version && authorIn(version, entry, versions);
    if (version === undefined || member === undefined || !this.#isWithinRate(member, time)) return undefined;
    const request = { id, query, position: { height, index }, time, version };
    this.#open.set(statementKeyOf(id), { request, texts: new Map(), named: new Set() });
    return request;
  }

  /** Reports whether the request is open and has no statement by this member. Returns false for an expired request. */
  lacksStatementBy(member: string, requestId: Hash): boolean {
    return this.#open.get(statementKeyOf(requestId))?.texts.has(member) === false;
  }

  dropOlderThan(time: number): void {
    for (const [key, { request }] of this.#open) {
      if (request.time >= time) return;
      this.#open.delete(key);
    }
  }

  #acceptStatement(key: string, entry: HistoryEntry, versions: ListVersions): void {
    const open = this.#open.get(key);
    if (open === undefined) return;
    const { request, texts, named } = open;
    const member = authorIn(request.version, entry, versions);
    if (member === undefined || texts.has(member)) return;
    texts.set(member, entry.data);
    const { agreed, dissenters } = tallyOf(request.version.members, texts);
    if (agreed === undefined) return;
    for (const dissenter of dissenters.filter((name) => !named.has(name))) {
      named.add(dissenter);
      this.log.warn(
        `${dissenter} was outvoted: it signed a different history from the quorum's for request ${request.id}; its operator should run \`minichain reindex\``,
      );
    }
  }

  /**
   * Applies the rate limit by block time, so that a restart or a slow sync does not change which requests are answered.
   */
  #isWithinRate(member: string, time: number): boolean {
    const timeMs = time * 1000;
    const requester = this.#requesters.get(member) ?? {
      bucket: new TokenBucket(ANSWER_RATE, timeMs),
      isOverLimit: false,
    };
    this.#requesters.set(member, requester);
    const isWithin = requester.bucket.takeWhole(1, timeMs);
    if (!isWithin && !requester.isOverLimit) {
      this.log.warn(`${member} requests history proofs faster than the limit; the excess gets no statements`);
    }
    requester.isOverLimit = !isWithin;
    return isWithin;
  }
}

function authorIn(version: Version, { author }: HistoryEntry, versions: ListVersions): string | undefined {
  return trustedMembers(version, versions).find(({ key }) => fingerprintOfKey(key) === author)?.name;
}
