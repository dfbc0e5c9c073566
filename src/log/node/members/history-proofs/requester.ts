import { Inject, Injectable } from '@nestjs/common';
import { list } from '../../../../common/text/words.js';
import type { Hash } from '../../../../consensus/codec.js';
import { canonicalQuery } from '../../../consensus/history/query.js';
import { requestText } from '../../../consensus/history/statement.js';
import { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import { HttpProblem, tryAgainLater } from '../../../../node/base/common/http/http-problem.js';
import type { Random } from '../../../../node/base/common/random.js';
import { TokenBucket } from '../../../../node/base/common/limits/token-bucket.js';
import { CLOCK, RANDOM } from '../../../../node/base/common/injection-keys.js';
import { MembersService } from '../members.service.js';
import { MempoolService } from '../../../../node/core/mempool/mempool.service.js';
import { cutOffOf, secondsUntilProvable, type WantedHistory } from './final-request.js';
import { HistoryReader, endOfBlock } from './history-reader.js';
import { MAX_UNFINAL_REQUESTS, REQUEST_RATE } from './limits.js';
import {
  RETRY_AFTER_SECONDS,
  badCutOff,
  describeDatedAhead,
  historyTooLarge,
  provingMembership,
  queryTooBroad,
  type Prover,
} from './refusals.js';

const NONCE_BYTES = 16;

/** Turns a caller's query into a request that this node's member signs. The caller never chooses the text. */
@Injectable()
export class Requester {
  readonly #bucket: TokenBucket;
  /** Requests posted since this node started that were not final when last checked. */
  readonly #unfinal = new Set<Hash>();

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly members: MembersService,
    private readonly reader: HistoryReader,
  ) {
    this.#bucket = new TokenBucket(REQUEST_RATE, clock.monotonicMs());
  }

  /**
   * Posts a request, and returns its id once it is on disk.
   * @throws HttpProblem, in which case nothing was posted.
   */
  async post(wanted: WantedHistory, caller: AbortSignal): Promise<Hash> {
    const query = canonicalQuery(wanted.query);
    const membership = this.#checkedMembership();
    const isWhole = wanted.part === undefined;
    if (isWhole && query.key === undefined && query.authors === undefined) {
      throw queryTooBroad('this history is not limited to a key or an author');
    }
    const cutOff = cutOffOf(wanted, endOfBlock(membership.voting.finalBlock.height), membership.versions, this.chain);
    if (cutOff === undefined) throw badCutOff();
    const { before, time } = cutOff;
    const waitSeconds = secondsUntilProvable({ query, time }, this.clock);
    if (waitSeconds > 0) throw tryAgainLater(503, 'not-signing', describeDatedAhead(time), waitSeconds);
    await this.#forgetFinalRequests(caller);
    // Check the rate before reading the history to measure its size, so that the limit also bounds that work.
    this.#checkRate();
    if (isWhole && (await this.reader.digest({ query, before }, { caller })).next !== undefined)
      throw historyTooLarge();
    const request = { query, part: wanted.part, nonce: Buffer.from(this.random.bytes(NONCE_BYTES)).toString('hex') };
    const { gate, voting } = this.#checkedMembership();
    const signed = gate.signHistoryRequest(request, voting.state);
    if (signed === undefined) {
      const reason = `this member may not sign at present (${this.members.problem ?? '`minichain status` says why'}); another member may be able to`;
      throw tryAgainLater(503, 'not-signing', reason, RETRY_AFTER_SECONDS);
    }
    const { id } = await this.mempool.submit(requestText(request), { signed });
    this.#unfinal.add(id);
    return id;
  }

  #checkedMembership(): Prover {
    const membership = provingMembership(this.members);
    if (membership.gate.member !== undefined) return membership;
    const members = membership.version.members.map(({ name }) => name).sort();
    const detail = `this node only follows the log, and only a member can request a proof; ask the node of one of the members: ${list(members)}`;
    throw new HttpProblem(409, 'not-a-member', detail, {}, { members });
  }

  /**
   * Removes final requests from `#unfinal`. Requests are mined in order, so the search ends at the first one that is
   * not final.
   */
  async #forgetFinalRequests(caller: AbortSignal): Promise<void> {
    for (const id of this.#unfinal) {
      if (this.mempool.has(id)) return;
      const block = this.chain.entries.find(id)?.node;
      if (block !== undefined && this.chain.isFinal(block) !== true) return;
      this.#unfinal.delete(id);
      await this.reader.pause(caller);
    }
  }

  #checkRate(): void {
    if (this.#unfinal.size >= MAX_UNFINAL_REQUESTS) {
      const reason = `${this.#unfinal.size} earlier requests of this node are not final yet (\`minichain status\` says why)`;
      throw tryAgainLater(429, 'rate-limited', reason, RETRY_AFTER_SECONDS);
    }
    const nowMs = this.clock.monotonicMs();
    if (this.#bucket.takeWhole(1, nowMs)) return;
    const reason = `a node requests up to ${REQUEST_RATE.burst} history proofs in a burst, and then one every ${1 / REQUEST_RATE.perSecond} s`;
    throw tryAgainLater(429, 'rate-limited', reason, Math.ceil(this.#bucket.msUntil(1, nowMs) / 1000));
  }
}
