import { Inject, Injectable } from '@nestjs/common';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { statementText } from '../../../consensus/history/statement.js';
import {
  fingerprintOfKey,
  stolenIn,
  type ListVersions,
  type MemberKey,
} from '../../../consensus/membership/version.js';
import { ChainService } from '../../core/chain/chain.service.js';
import type { Clock, Timer } from '../../base/common/clock.js';
import type { Service } from '../../base/common/lifecycle.js';
import { Faults } from '../../base/common/faults.js';
import type { Logger } from '../../base/common/logger.js';
import { CLOCK, LOGGER } from '../../base/common/injection-keys.js';
import { HistoryQueries } from '../../history/history-queries.js';
import { MembersService } from '../members.service.js';
import type { Membership } from '../membership.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import { oldestAnsweredTime, statementFor, trustedMembers, type FinalRequest } from './final-request.js';
import { HistoryReader, endOfBlock } from './history-reader.js';
import { OpenRequests } from './open-requests.js';

const RETRY_MS = 5_000;

interface DueRequest {
  readonly request: FinalRequest;
  /** The fingerprint of the key that signed the request. */
  readonly author: string | null;
}

/**
 * Reads the entries that members have signed as those entries become final. For each recent history request among them,
 * posts this member's statement.
 */
@Injectable()
export class Answerer implements Service {
  readonly #log: Logger;
  readonly #open: OpenRequests;
  /** Requests that this node has not handled yet, oldest first. */
  #due: DueRequest[] = [];
  /** The position of the last entry that was read, or the start of the first unread block. */
  #cursor = { height: 0, index: 0 };
  #state: 'idle' | 'running' | 'run again' = 'idle';
  /**
   * Whether the history index has caught up with the chain at least once. The flag is never reset, because under steady
   * load the index may be a block behind at every check.
   */
  #isIndexBuilt = false;
  #retry: Timer | undefined;
  /** Set from a failed attempt until `#retry` fires, because each attempt hashes a history and saves the vote record. */
  #isBackingOff = false;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(LOGGER) logger: Logger,
    private readonly faults: Faults,
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly members: MembersService,
    private readonly queries: HistoryQueries,
    private readonly reader: HistoryReader,
  ) {
    this.#log = logger.child({ module: 'history' });
    this.#open = new OpenRequests(chain, this.#log);
  }

  start(): void {
    const { membership, events } = this.members;
    if (membership === undefined) return;
    const wake = (): void => void this.#run(membership);
    for (const event of ['final', 'recordComplete', 'version'] as const) events.on(event, wake);
    this.queries.events.on('indexed', wake);
    wake();
  }

  stop(): void {
    this.#retry?.cancel();
  }

  async #run(membership: Membership): Promise<void> {
    if (!this.#hasWork(membership)) return;
    const isRunning = this.#state !== 'idle';
    this.#state = 'run again';
    if (isRunning) return;
    try {
      while (this.#state === 'run again') {
        await this.reader.pause();
        this.#state = 'running';
        if (!this.#hasWork(membership)) break;
        await this.#readFinalEntries(membership);
        await this.#answerDue(membership);
      }
    } catch (error) {
      this.#isBackingOff = true;
      if (!this.reader.stopped.aborted) this.faults.report(error as Error);
    } finally {
      this.#state = 'idle';
    }
    // Retry on a timer, because no event announces that a full mempool or a failed disk has recovered.
    if (!this.#hasWork(membership)) return;
    this.#retry ??= this.clock.after(RETRY_MS, () => {
      this.#retry = undefined;
      this.#isBackingOff = false;
      void this.#run(membership);
    });
  }

  #hasWork({ parts, version }: Membership): boolean {
    const { finalBlock, contradiction } = parts.voting;
    if (this.reader.stopped.aborted || version.number === 0 || contradiction !== undefined) return false;
    if (!this.chain.isActive(finalBlock)) return false;
    this.#isIndexBuilt ||= this.queries.indexedHeight >= finalBlock.height;
    return this.#isIndexBuilt && (this.#cursor.height <= this.#readableHeight(finalBlock) || this.#due.length > 0);
  }

  #readableHeight(finalBlock: BlockNode): number {
    return Math.min(finalBlock.height, this.queries.indexedHeight);
  }

  /**
   * Reads the members' new final entries. The search selects by author only, so entries that non-members post under the
   * reserved keys are never read.
   */
  async #readFinalEntries({ versions, parts }: Membership): Promise<void> {
    const since = oldestAnsweredTime(this.clock);
    this.#open.dropOlderThan(since);
    this.#due = this.#due.filter(({ request }) => request.time >= since);
    const before = endOfBlock(this.#readableHeight(parts.voting.finalBlock));
    if (this.#cursor.height > before.height) return;
    const authors = this.#keysInForceSince(since, versions).map(fingerprintOfKey);
    for await (const entry of this.reader.entries({ authors, since }, { after: this.#cursor, before })) {
      const request = this.#open.accept(entry, versions);
      if (request !== undefined) this.#due.push({ request, author: entry.author });
      this.#cursor = { height: entry.height, index: entry.index };
    }
    this.#cursor = { height: before.height + 1, index: 0 };
  }

  #keysInForceSince(time: number, versions: ListVersions): MemberKey[] {
    const recent = versions.filter(({ number }) => number > 0 && (versions[number + 1]?.time ?? Infinity) >= time);
    return [...new Set(recent.flatMap((version) => trustedMembers(version, versions).map(({ key }) => key)))];
  }

  async #answerDue(membership: Membership): Promise<void> {
    for (let due = this.#due[0]; due !== undefined; due = this.#due[0]) {
      if (this.#owesStatement(due, membership)) {
        const { gate, voting } = membership.parts;
        if (this.#isBackingOff || !gate.isOpen(voting.state)) return;
        this.#isBackingOff = !(await this.#answer(due.request, membership));
        if (this.#isBackingOff) return;
      }
      this.#due.shift();
      await this.reader.pause();
    }
  }

  #owesStatement({ request, author }: DueRequest, { versions, parts }: Membership): boolean {
    const own = trustedMembers(request.version, versions).find(({ key }) => key === parts.gate.key);
    if (own === undefined || stolenIn(versions).some((key) => fingerprintOfKey(key) === author)) return false;
    return this.#open.lacksStatementBy(own.name, request.id);
  }

  /** Signs and posts the statement for a request. Returns false if the request must be tried again. */
  async #answer(request: FinalRequest, membership: Membership): Promise<boolean> {
    const digest = await this.reader.digest(request.query, { before: request.position });
    if (digest === undefined) {
      this.#log.warn(`Request ${request.id} gets no statement, because its history is too large for a proof`);
      return true;
    }
    // Fetch the signing gate again: the list version, and with it the gate, may have changed while the digest was
    // computed.
    const { gate, voting } = membership.parts;
    const statement = statementFor(request, digest);
    const signed = gate.signHistoryStatement(statement, voting.state);
    if (signed === undefined) return false;
    try {
      await this.mempool.submitSigned(statementText(statement), signed);
      return true;
    } catch (error) {
      if (!this.reader.stopped.aborted) {
        this.#log.warn(`Cannot post the statement for request ${request.id} yet: ${(error as Error).message}`);
      }
      return false;
    }
  }
}
