import { Inject, Injectable } from '@nestjs/common';
import { comparePositions } from '../../../consensus/history/line.js';
import { statementText } from '../../../consensus/history/statement.js';
import {
  fingerprintOfKey,
  stolenIn,
  type ListVersions,
  type MemberKey,
} from '../../../consensus/membership/version.js';
import { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock, Timer } from '../../../../node/base/common/time/clock.js';
import type { Service } from '../../../../node/base/common/lifecycle.js';
import { Faults } from '../../../../node/base/common/faults.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import { CLOCK, LOGGER } from '../../../../node/base/common/injection-keys.js';
import { RateLimiter } from '../../../../node/base/common/limits/token-bucket.js';
import { HistoryQueries } from '../../history/history-queries.js';
import { MembersService } from '../members.service.js';
import type { Prover } from './refusals.js';
import { MempoolService } from '../../../../node/core/mempool/mempool.service.js';
import { secondsUntilProvable, statementFor, trustedMembers, versionAt, type FinalRequest } from './final-request.js';
import { HistoryReader, endOfBlock } from './history-reader.js';
import { ANSWER_RATE, MAX_REQUEST_AGE_BLOCKS } from './limits.js';
import { OpenRequests, type Dissent, type OpenRequest } from './open-requests.js';

const RETRY_MS = 5_000;

/**
 * Reads the entries that members have signed as those entries become final. For each recent history request among them,
 * posts this member's statement.
 */
@Injectable()
export class Answerer implements Service {
  readonly #log: Logger;
  readonly #open: OpenRequests;
  readonly #rate = new RateLimiter(ANSWER_RATE.perSecond, undefined, ANSWER_RATE.burst);
  /** Names of the members whose requests the rate limit has delayed since all requests were last handled. */
  readonly #delayed = new Set<string>();
  /** The position of the last entry that was read, or the start of the first unread block. */
  #cursor = { height: 1, index: 0 };
  #state: 'idle' | 'running' | 'run again' = 'idle';
  /**
   * The final height that the index must reach before the next run, so that a node that catches up does not mistake old
   * requests for the latest. It does not move until then, because under steady load the index may be a block behind at
   * every check.
   */
  #targetHeight = 0;
  /** Dissents up to this height were final before the node started, and are not logged again. */
  #startHeight = 0;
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
    this.#open = new OpenRequests(chain);
  }

  start(): void {
    const { membership, events } = this.members;
    this.#startHeight = membership.voting.finalBlock.height;
    const wake = (): void => void this.#run(membership);
    for (const event of ['final', 'recordComplete', 'version'] as const) events.on(event, wake);
    this.queries.events.on('indexed', wake);
    wake();
  }

  stop(): void {
    this.#retry?.cancel();
  }

  /** Reports whether members that run this release have stopped answering a request. */
  isClosed({ id, position }: FinalRequest): boolean {
    return comparePositions(position, this.#cursor) <= 0 && !this.#open.has(id);
  }

  async #run(membership: Prover): Promise<void> {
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
        await this.#answerOpenRequests(membership);
      }
    } catch (error) {
      this.#isBackingOff = true;
      if (!this.reader.stopped.aborted) this.faults.report(error as Error);
    } finally {
      this.#state = 'idle';
    }
    // Retry on a timer, because no event announces that a failed disk has recovered, or that a
    // delayed request is due.
    if (!this.#hasWork(membership)) return;
    this.#retry ??= this.clock.after(RETRY_MS, () => {
      this.#retry = undefined;
      this.#isBackingOff = false;
      void this.#run(membership);
    });
  }

  #hasWork({ version, voting }: Prover): boolean {
    const { finalBlock, contradiction } = voting;
    if (this.reader.stopped.aborted || version.number === 0 || contradiction !== undefined) return false;
    if (!this.chain.isActive(finalBlock)) return false;
    const isTargetRead = this.#cursor.height > this.#targetHeight;
    if (isTargetRead || finalBlock.height < this.#targetHeight) this.#targetHeight = finalBlock.height;
    if (this.queries.indexedHeight < this.#targetHeight) return false;
    return this.#cursor.height <= this.#targetHeight || this.#open.unhandled.length > 0;
  }

  /**
   * Reads the members' new final entries. The search selects by author only, so entries that non-members post under the
   * reserved keys are never read.
   */
  async #readFinalEntries({ versions, voting }: Prover): Promise<void> {
    const finalHeight = voting.finalBlock.height;
    const lowestHeight = finalHeight - MAX_REQUEST_AGE_BLOCKS;
    this.#open.dropBelow(lowestHeight);
    if (this.#cursor.height < lowestHeight) this.#cursor = { height: lowestHeight, index: 0 };
    const before = endOfBlock(Math.min(finalHeight, this.queries.indexedHeight));
    if (this.#cursor.height > before.height) return;
    if (this.#cursor.height <= this.queries.lastSignedHeight) {
      const authors = this.#keysInForceFrom(lowestHeight, versions).map(fingerprintOfKey);
      for await (const entry of this.reader.entries({ authors }, { after: this.#cursor, before })) {
        for (const dissent of this.#open.accept(entry, versions)) {
          if (entry.height > this.#startHeight) this.#warnOf(dissent);
        }
        this.#cursor = { height: entry.height, index: entry.index };
      }
    }
    this.#cursor = { height: before.height + 1, index: 0 };
  }

  #keysInForceFrom(height: number, versions: ListVersions): MemberKey[] {
    const recent = versions.slice(versionAt(height, versions, this.chain)?.number ?? 1);
    return [...new Set(recent.flatMap((version) => trustedMembers(version, versions).map(({ key }) => key)))];
  }

  #warnOf({ member, requestId }: Dissent): void {
    this.#log.warn(
      `${member} was outvoted: it signed a different history from the quorum's for request ${requestId}; its operator should run \`minichain reindex\``,
    );
  }

  async #answerOpenRequests(membership: Prover): Promise<void> {
    for (const open of this.#open.unhandled) {
      if (this.#owesStatement(open, membership)) {
        const { gate, voting } = membership;
        if (this.#isBackingOff || !gate.isOpen(voting.state)) return;
        if (secondsUntilProvable(open.request, this.clock) > 0 || !this.#takeToken(open.requester.name)) continue;
        this.#isBackingOff = !(await this.#answer(open.request, membership));
        if (this.#isBackingOff) return;
      }
      open.isHandled = true;
      await this.reader.pause();
    }
    if (this.#open.unhandled.length === 0) this.#delayed.clear();
  }

  #owesStatement({ request, requester, texts }: OpenRequest, { gate, versions }: Prover): boolean {
    const own = trustedMembers(request.version, versions).find(({ key }) => key === gate.key);
    return own !== undefined && !texts.has(own.name) && !stolenIn(versions).includes(requester.key);
  }

  #takeToken(requester: string): boolean {
    if (this.#rate.take(requester, this.clock.monotonicMs()) === 0) return true;
    if (!this.#delayed.has(requester)) {
      this.#log.warn(`Requests by ${requester} for history proofs arrive faster than the limit, and have to wait`);
    }
    this.#delayed.add(requester);
    return false;
  }

  /** Signs and posts the statement for a request. Returns false if the request must be tried again. */
  async #answer(request: FinalRequest, membership: Prover): Promise<boolean> {
    const statement = statementFor(request, await this.reader.digest(request));
    if (statement === undefined) {
      this.#log.warn(`Request ${request.id} gets no statement, because its history must be requested in parts`);
      return true;
    }
    // Fetch the signing gate again: the list version, and with it the gate, may have changed while the digest was
    // computed.
    const { gate, voting } = membership;
    const signed = gate.signHistoryStatement(statement, voting.state);
    if (signed === undefined) return false;
    try {
      await this.mempool.submitUrgent(statementText(statement), signed);
      return true;
    } catch (error) {
      if (!this.reader.stopped.aborted) {
        this.#log.warn(`Cannot post the statement for request ${request.id} yet: ${(error as Error).message}`);
      }
      return false;
    }
  }
}
