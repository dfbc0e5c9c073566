import type { Block } from '../../../src/consensus/block.js';
import type { BlockNode } from '../../../src/consensus/block-tree.js';
import { MAX_BLOCK_WEIGHT, outputsOf, weightOf, type Unspent } from '../../../src/consensus/coins/check-coins.js';
import { MAX_OUTPUTS, signPayment, type Payment } from '../../../src/consensus/coins/payment.js';
import { createParams } from '../../../src/consensus/params.js';
import { systemClock } from '../../../src/node/base/common/time/clock.js';
import { acceptBatch, genesisNode, nodeOf, openChain } from '../../support/chain-builders.js';
import { COIN_RULES, minePaying, walletOf } from '../../support/coins.js';

const BATCH = 256;

export const PARAMS = createParams({ network: 'minichain', difficulty: 0, coins: COIN_RULES });
export const SETTINGS = {
  BLOCKCHAIN_DIFFICULTY: '0',
  BLOCKCHAIN_AUTO_MINE: 'false',
  COINS_ENABLED: 'true',
  COINS_HALVING_INTERVAL: String(COIN_RULES.halvingInterval),
  NODE_LOG_LEVEL: 'warn',
};

/** An output, and the name of the wallet that owns it. */
export interface Owned {
  readonly name: string;
  readonly output: Unspent;
}

/** Builds a chain with coins in memory, to be stored in a node's data directory. */
export class CoinChain {
  /** From height 1. */
  readonly blocks: Block[] = [];
  #tip: BlockNode = genesisNode(PARAMS);

  /** Mines empty blocks, and returns their rewards. */
  earn(miner: string, count: number): Unspent[] {
    return Array.from({ length: count }).flatMap(() =>
      this.#mine(miner, []).transactions.flatMap((coinbase) => outputsOf(coinbase, this.#tip.height)),
    );
  }

  /** Mines `count` spendable outputs, which belong to a hundred wallets. */
  spread(count: number): Owned[] {
    const rewards = this.earn('funder', Math.ceil(count / MAX_OUTPUTS));
    this.earn('miner', COIN_RULES.maturity);
    const names = Array.from({ length: MAX_OUTPUTS }, (_, at) => `payer-${at}`);
    const payments = rewards.map((output) => divide({ name: 'funder', output }, names));
    this.confirm(payments);
    const owned = payments.flatMap((payment) =>
      outputsOf(payment, 0).map((output) => ({ name: `payer-${output.index}`, output })),
    );
    return owned.slice(0, count);
  }

  /** Mines payments of one weight into full blocks. */
  confirm(payments: readonly Payment[]): void {
    const perBlock = Math.floor(MAX_BLOCK_WEIGHT / weightOf(payments.slice(0, 1)));
    for (let at = 0; at < payments.length; at += perBlock) this.#mine('miner', payments.slice(at, at + perBlock));
  }

  store(dataDir: string): void {
    const node = openChain({ dataDir, params: PARAMS, clock: systemClock });
    try {
      for (let at = 0; at < this.blocks.length; at += BATCH) {
        const { error } = acceptBatch(node.chain, this.blocks.slice(at, at + BATCH));
        if (error !== undefined) throw error;
      }
    } finally {
      node.close();
    }
  }

  #mine(miner: string, payments: readonly Payment[]): Block {
    const block = minePaying(this.#tip, miner, payments);
    this.blocks.push(block);
    this.#tip = nodeOf(block, this.#tip);
    return block;
  }
}

/** Pays equal shares of an output to these wallets. What is left over is the fee. */
export function divide({ name, output }: Owned, recipients: readonly string[]): Payment {
  const { key: payer, sign } = walletOf(name);
  const amountCents = Math.floor((output.amountCents - 1) / recipients.length);
  const outputs = recipients.map((recipient) => ({ amountCents, owner: walletOf(recipient).key }));
  return signPayment({ payer, inputs: [{ id: output.id, index: output.index }], outputs }, PARAMS.genesis.hash, sign);
}
