// Before an added node is removed, it makes sure that nothing is lost with it. It first refuses new posts, and then asks
// the other nodes for each entry and payment that they might lack.
import { Inject, Injectable } from '@nestjs/common';
import type { MempoolPage, StoredBlock, TransactionStatus } from '../../../client/answers.js';
import { until } from '../../../client/http/until.js';
import { MinichainError } from '../../../client/minichain-error.js';
import { decodeBlock } from '../../../consensus/block.js';
import { isPoolable, type Poolable } from '../../../consensus/transaction.js';
import { HTTP_SERVER, type HttpServer } from '../../../node/api/http/http.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { operationOf } from '../../../node/base/common/http/operation.js';
import { CLOCK } from '../../../node/base/common/injection-keys.js';
import type { Clock } from '../../../node/base/common/time/clock.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import { MempoolService } from '../../../node/core/mempool/mempool.service.js';
import { LabNetwork, type OtherNode } from './lab-network.js';
import { httpFor, LabNodes, notAsked, type Caller } from './lab-nodes.js';
import type { LabView } from './lab-schemas.js';

/** Time for the last posts to finish, and to reach the other nodes. */
const SETTLE_MS = 2_000;
/** The node takes posts again if it has not been removed this long after a successful check. */
const REMOVAL_MS = 30_000;
const MEMPOOL_PAGE = 1_000;

/** Reads from another node. Returns undefined if that node does not have the thing. */
type Read = <T>(path: string) => Promise<T | undefined>;

@Injectable()
export class LeavingNode {
  #runningChecks = 0;
  #checkedAtMs = -Infinity;
  #openPosts = 0;

  constructor(
    @Inject(HTTP_SERVER) { adapter }: HttpServer,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly network: LabNetwork,
    private readonly nodes: LabNodes,
  ) {
    adapter.getInstance().addHook('preHandler', (request, { raw }, done) => {
      const access = operationOf(request)?.access;
      if ((access !== 'write' && access !== 'private') || raw.destroyed) return done();
      if (this.isLeaving) {
        return done(new HttpProblem(409, 'node-leaving', `${network.ownId} is being removed: post to another node`));
      }
      this.#openPosts += 1;
      raw.once('close', () => (this.#openPosts -= 1));
      done();
    });
  }

  get isLeaving(): boolean {
    return this.#runningChecks > 0 || this.clock.monotonicMs() < this.#checkedAtMs + REMOVAL_MS;
  }

  /** @throws HttpProblem if something would be lost with this node, which then takes posts again. */
  async prepare(caller: Caller): Promise<void> {
    this.#runningChecks += 1;
    try {
      let loss: string | undefined;
      const isSafe = async (): Promise<boolean> => (loss = await this.#findLoss(caller)) === undefined;
      // Another node may be starting or stopping.
      await until(isSafe, {
        timeoutMs: SETTLE_MS,
        intervalMs: 200,
        isTransient: (error) => error instanceof HttpProblem,
      });
      if (loss !== undefined)
        throw new HttpProblem(409, 'not-shared', `${this.network.ownId} ${loss}, or force the removal`);
      this.#checkedAtMs = this.clock.monotonicMs();
    } finally {
      this.#runningChecks -= 1;
    }
  }

  /** Says what would be lost, and what the user can do about it. */
  async #findLoss(caller: Caller): Promise<string | undefined> {
    if (this.#openPosts > 0) return 'is still responding to a post: try again later';
    if (this.mempool.isReconciling) return 'is still taking back the entries of undone blocks: try again later';
    const sole = await this.#findUnshared(caller);
    if (sole === undefined) return undefined;
    const kind = sole.kind === 'payment' ? 'payment' : 'entry';
    return `has the ${kind} ${sole.id}, which no other running node has: let it reach them`;
  }

  async #findUnshared(caller: Caller): Promise<Poolable | undefined> {
    // Take both at once, because entries move between them.
    const [tip, pending] = [this.chain.tip, this.mempool.list(0, Infinity)];
    const others = await this.#stayingNodes(caller);
    const pendingElsewhere = new Set((await Promise.all(others.map(pendingIdsOf))).flat());
    const askAll = async <T>(path: string): Promise<T[]> =>
      (await Promise.all(others.map((read) => read<T>(path)))).filter((answer) => answer !== undefined);
    const findIn = async (transactions: readonly Poolable[]): Promise<Poolable | undefined> => {
      for (const one of transactions.filter(({ id }) => !pendingElsewhere.has(id))) {
        const states = await askAll<TransactionStatus>(`/transactions/${one.id}`);
        if (states.every(({ status }) => status === 'dropped')) return one;
      }
      return undefined;
    };
    let unshared = await findIn(pending);
    for (let block = tip; unshared === undefined && block.height > 0; block = block.parent!) {
      const copies = await askAll<StoredBlock>(`/blocks/${block.hash}?limit=1`);
      if (copies.some(({ confirmations }) => confirmations > 0)) break;
      unshared = await findIn(decodeBlock(this.chain.blocks.bytesOf(block.hash)!).transactions.filter(isPoolable));
    }
    return unshared;
  }

  /** Two nodes that are removed at the same time must not rely on each other. */
  async #stayingNodes(caller: Caller): Promise<Read[]> {
    const readers = this.network.others
      .filter(({ problem }) => problem === null)
      .map((node) => this.#readerOf(node, caller));
    const labs = await Promise.all(readers.map((read) => read<LabView>('/lab')));
    return readers.filter((_, i) => labs[i]?.isLeaving !== true);
  }

  #readerOf({ nodeId, url }: OtherNode, caller: Caller): Read {
    return async <T>(path: string) => {
      this.nodes.checkNotVacated(url);
      try {
        return (await httpFor(caller, url).json<T>('GET', path)).body;
      } catch (error) {
        if (!(error instanceof MinichainError)) throw error;
        if (error.status === 404) return undefined;
        throw notAsked(nodeId, error);
      }
    };
  }
}

async function pendingIdsOf(read: Read): Promise<string[]> {
  const ids: string[] = [];
  for (;;) {
    const { entries = [], transactions = 0 } =
      (await read<MempoolPage>(`/mempool?offset=${ids.length}&limit=${MEMPOOL_PAGE}`)) ?? {};
    ids.push(...entries.map(({ id }) => id));
    if (entries.length === 0 || ids.length >= transactions) return ids;
  }
}
