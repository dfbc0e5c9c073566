import { Inject, Injectable } from '@nestjs/common';
import { waitsInBacklog } from '../../../../common/text/words.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import { CLOCK } from '../../../../node/base/common/injection-keys.js';
import { WaitingRequests } from '../../../../node/base/common/limits/waiting-requests.js';
import { MempoolService } from '../../../../node/core/mempool/mempool.service.js';
import { HistoryQueries } from '../../history/history-queries.js';
import { MembersService } from '../members.service.js';
import type { FinalRequest, WantedHistory } from './final-request.js';
import type { HistoryProof, PendingHistoryProof } from './history-proof-schemas.js';
import { HistoryReader } from './history-reader.js';
import { ProofCollector, type Statements } from './proof-collector.js';
import { provingMembership, stillIndexing } from './refusals.js';
import { Requester } from './requester.js';

/** Once a quorum has signed, how long to wait for the statements of the remaining members. */
const GRACE_MS = 400;
/**
 * How long to wait for the history index to catch up. Under load it is only briefly behind the chain; a longer lag
 * means that it is still being built.
 */
const INDEX_WAIT_MS = 2_000;
/** Even a caller that does not want to wait gives the index this long, instead of being refused under load. */
const MIN_INDEX_WAIT_MS = 250;

export interface ProofWait {
  readonly timeoutMs: number;
  readonly caller: AbortSignal;
}

export type ProofOutcome = HistoryProof | PendingHistoryProof;

/** Lets callers wait for completeness proofs. */
@Injectable()
export class HistoryProofsService {
  readonly #sleepers = new Set<() => void>();
  /** Counts the events that can advance a proof, so that a waiting request notices any that occur while it reads. */
  #changes = 0;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly waiting: WaitingRequests,
    private readonly members: MembersService,
    private readonly mempool: MempoolService,
    private readonly queries: HistoryQueries,
    private readonly reader: HistoryReader,
    private readonly requester: Requester,
    private readonly collector: ProofCollector,
  ) {
    const onChange = (): void => {
      this.#changes += 1;
      for (const wake of this.#sleepers) wake();
    };
    for (const event of ['final', 'version', 'alarm'] as const) members.events.on(event, onChange);
    queries.events.on('indexed', onChange);
    reader.stopped.addEventListener('abort', onChange);
  }

  request(wanted: WantedHistory, wait: ProofWait): Promise<ProofOutcome> {
    return this.#admit(wait, () => this.requester.post(wanted, wait.caller));
  }

  find(id: Hash, wait: ProofWait): Promise<ProofOutcome> {
    return this.#admit(wait, () => id);
  }

  #admit({ timeoutMs, caller }: ProofWait, requestId: () => Promise<Hash> | Hash): Promise<ProofOutcome> {
    const endMs = this.clock.monotonicMs() + timeoutMs;
    return this.waiting.hold(async () => {
      await this.#untilIndexed(timeoutMs, caller);
      return this.#waitFor(await requestId(), endMs, caller);
    });
  }

  async #untilIndexed(timeoutMs: number, caller: AbortSignal): Promise<void> {
    const { height } = provingMembership(this.members).voting.finalBlock;
    const endMs = this.clock.monotonicMs() + Math.min(INDEX_WAIT_MS, Math.max(MIN_INDEX_WAIT_MS, timeoutMs));
    while (this.queries.indexedHeight < height) {
      const leftMs = Math.ceil(endMs - this.clock.monotonicMs());
      if (leftMs <= 0) throw stillIndexing(this.queries.indexedHeight, height);
      await this.#sleep(leftMs, caller);
      await this.reader.pause(caller);
    }
  }

  #whyNotFinal(id: Hash): string {
    const backlog = this.mempool.order.backlogWith(id);
    const where = backlog === undefined ? '' : `: it ${waitsInBacklog(backlog)}`;
    return `the request is not final yet${where}. ${this.members.summary}`;
  }

  async #waitFor(id: Hash, deadlineMs: number, caller: AbortSignal): Promise<ProofOutcome> {
    let endMs = deadlineMs;
    let request: FinalRequest | undefined;
    const statements: Statements = new Map();
    for (;;) {
      await this.reader.pause(caller);
      const changes = this.#changes;
      const { versions } = provingMembership(this.members);
      request ??= this.collector.finalRequest(id, versions);
      const tally = request && (await this.collector.collect(request, versions, statements, caller));
      const nowMs = this.clock.monotonicMs();
      if (request === undefined || tally === undefined) {
        if (nowMs >= endMs) return { id, detail: this.#whyNotFinal(id) };
      } else if (tally.agreed === undefined) {
        if (nowMs >= endMs) return { id, detail: await this.collector.explain(request, tally, versions, caller) };
      } else {
        endMs = Math.min(endMs, nowMs + GRACE_MS);
        if (nowMs >= endMs || tally.missing.length === 0) {
          const proof = await this.collector.assemble(request, tally, statements, caller);
          this.members.checkNotSplit();
          return proof;
        }
      }
      if (changes === this.#changes) await this.#sleep(Math.ceil(endMs - nowMs), caller);
    }
  }

  /** Sleeps for `durationMs`. Wakes early if an event occurs that can advance a proof, or if the caller disconnects. */
  #sleep(durationMs: number, caller: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        caller.removeEventListener('abort', wake);
        this.#sleepers.delete(wake);
        resolve();
      };
      const timer = this.clock.after(durationMs, wake);
      caller.addEventListener('abort', wake);
      this.#sleepers.add(wake);
    });
  }
}
