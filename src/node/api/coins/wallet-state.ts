import { Inject, Injectable } from '@nestjs/common';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Clock } from '../../base/common/time/clock.js';
import { HttpProblem, tryAgainLater } from '../../base/common/http/http-problem.js';
import { CLOCK } from '../../base/common/injection-keys.js';
import { ChainService } from '../../core/chain/chain.service.js';
import type { Ledger } from '../../core/coins/ledger.js';
import { noCoins } from '../../core/coins/no-coins.js';
import type { PendingPayments } from '../../core/coins/pending-payments.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import { PeersService } from '../../core/peers/peers.service.js';

/** Shorter than the client's default timeout, so that the caller learns the reason. */
const MAX_WAIT_MS = 8_000;

export interface Coins {
  readonly ledger: Ledger;
  readonly payments: PendingPayments;
  readonly tip: BlockNode;
  readonly isCatchingUp: boolean;
}

/**
 * Lets a request read wallets only while the mempool matches the chain. In the middle of a reorganisation, the payments
 * of undone blocks are in neither, so their recipients would seem to have lost the money.
 */
@Injectable()
export class WalletState {
  constructor(
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly peers: PeersService,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** @throws HttpProblem 409 `no-coins`, 503 `reorganising` if the wait is too long, or 500 `ledger-damaged`. */
  async read<T>(caller: AbortSignal, read: (coins: Coins) => T): Promise<T> {
    const { chain, mempool, clock } = this;
    const { ledger } = chain;
    const { payments } = mempool;
    if (ledger === undefined || payments === undefined) throw noCoins();
    const damage = chain.ledgerAudit?.damage;
    if (damage !== undefined)
      throw new HttpProblem(500, 'ledger-damaged', `this node's data is corrupt: ${damage.what}`);
    const deadlineMs = clock.monotonicMs() + MAX_WAIT_MS;
    while (mempool.areWalletsIncomplete) {
      const leftMs = deadlineMs - clock.monotonicMs();
      if (leftMs <= 0) throw tryAgainLater(503, 'reorganising', 'the node is in the middle of a reorganisation', 1);
      await this.#untilReconciled(leftMs);
      caller.throwIfAborted();
    }
    return read({ ledger, payments, tip: chain.tip, isCatchingUp: this.peers.syncStatus().mayBeBehind });
  }

  async #untilReconciled(timeoutMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const unsubscribe = this.mempool.events.on('reconciled', () => resolve());
    const timer = this.clock.after(timeoutMs, resolve);
    await promise;
    unsubscribe();
    timer.cancel();
  }
}
