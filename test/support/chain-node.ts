import type { WalletNode } from '../../src/client/light/wallet-node.js';
import type { Block } from '../../src/consensus/block.js';
import type { BlockNode } from '../../src/consensus/block-tree.js';
import { createCoinbase } from '../../src/consensus/coinbase.js';
import { outputsOf } from '../../src/consensus/coins/check-coins.js';
import { encodeHeader } from '../../src/consensus/header.js';
import type { ConsensusParams } from '../../src/consensus/params.js';
import { branchOf } from '../../src/consensus/proofs/work/merkle-branch.js';
import { MerkleTree } from '../../src/consensus/proofs/work/merkle-tree.js';
import { networkOf } from '../../src/consensus/proofs/work/network-rules.js';
import type { Transaction } from '../../src/consensus/transaction.js';
import { genesisNode, mineTransactions, nodeOf, type BlockOptions } from './chain-builders.js';
import { COIN_RULES, coinParams, walletOf } from './coins.js';

interface Changes {
  network?(): Promise<unknown>;
  headers?(query: { from: number; limit: number }): Promise<unknown>;
  activity?(key: string): Promise<unknown>;
}

let extraNonce = 0n;

/** Serves any blocks to a light wallet, also those that a real node would refuse to store. */
export class ChainNode {
  blocks: Block[];
  tips: BlockNode[];
  isCatchingUp = false;
  headersSent = 0;

  constructor(readonly params: ConsensusParams = coinParams) {
    this.blocks = [params.genesis];
    this.tips = [genesisNode(params)];
  }

  get tip(): BlockNode {
    return this.tips.at(-1)!;
  }

  /** Returns another node with this one's blocks up to `height`. */
  fork(height = this.tip.height): ChainNode {
    const other = new ChainNode(this.params);
    other.blocks = this.blocks.slice(0, height + 1);
    other.tips = this.tips.slice(0, height + 1);
    return other;
  }

  mine(miner = 'miner', payments: readonly Transaction[] = [], options: BlockOptions = {}): Block {
    const output = { amountCents: COIN_RULES.rewardCents, owner: walletOf(miner).key };
    const coinbase = createCoinbase(this.tip.height + 1, ++extraNonce, miner, output);
    const block = mineTransactions(this.tip, [coinbase, ...payments], { params: this.params, ...options });
    this.blocks.push(block);
    this.tips.push(nodeOf(block, this.tip));
    return block;
  }

  grow(count: number, spacingSeconds = 1): this {
    for (let made = 0; made < count; made++) this.mine('miner', [], { time: this.tip.time + spacingSeconds });
    return this;
  }

  /** Returns the node as a wallet asks it, with some of its methods replaced. */
  asked(changes: Changes = {}): WalletNode {
    const honest = {
      network: async () => networkOf(this.params),
      headers: async (query: { from: number; limit: number }) => this.headers(query),
      activity: async (key: string) => this.activity(key),
    };
    return { ...honest, ...changes } as unknown as WalletNode;
  }

  headers({ from, limit }: { from: number; limit: number }) {
    const headers = this.blocks.slice(from, from + limit).map(({ header }) => encodeHeader(header).toString('hex'));
    this.headersSent += headers.length;
    return { headers, length: this.blocks.length };
  }

  activity(key: string) {
    const items = this.blocks.flatMap(({ hash, transactions }, index) =>
      transactions.flatMap((transaction, pos) => {
        const payers = transaction.kind === 'payment' ? [transaction.payer] : [];
        const keys = [...payers, ...outputsOf(transaction, index).map(({ owner }) => owner)];
        if (!keys.some((one) => one.toString('hex') === key)) return [];
        const branch = branchOf(MerkleTree.of(transactions.map(({ id }) => id)), pos);
        return { block: { index, hash }, proof: { transaction: transaction.bytes.toString('hex'), ...branch } };
      }),
    );
    return { tip: this.tip.hash, isCatchingUp: this.isCatchingUp, items: items.reverse(), next: null };
  }
}
