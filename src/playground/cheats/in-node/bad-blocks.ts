// Each cheat makes an otherwise valid block on the tip, and breaks one rule.
import { randomBytes } from 'node:crypto';
import { createBlock, type Block } from '../../../consensus/block.js';
import { createCoinbase } from '../../../consensus/coinbase.js';
import type { Output } from '../../../consensus/coins/money.js';
import type { Payment } from '../../../consensus/coins/payment.js';
import { createDataTransaction, encodeDataTransaction } from '../../../consensus/data-transaction.js';
import { publicKeyOf, signWith } from '../../../consensus/ed25519.js';
import { hashHeader, type BlockHeader } from '../../../consensus/header.js';
import { merkleRootOf } from '../../../consensus/merkle.js';
import { encodeSignedTransaction } from '../../../consensus/signed-entry.js';
import { bytesToSign, signatureNamespace } from '../../../consensus/ssh-signature.js';
import { bitsOfDifficulty, encodeBits, isHashBelowTarget, targetOf } from '../../../consensus/target.js';
import { isEntry, type Entry } from '../../../consensus/transaction.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import type { ChainService } from '../../../node/core/chain/chain.service.js';
import { buildTemplate, type BlockTemplate } from '../../../node/core/miner/block-template.js';
import { largeReward, spendTwice, steal } from './bad-payments.js';
import type { CheatKind } from './cheat-schemas.js';

const HONEST_TEXT = 'Anna owes Ben 5 euros';
const CHANGED_TEXT = 'Anna owes Ben 500 euros';
/** How far a repeated entry is searched for. */
const SEARCHED_BLOCKS = 100;
const EXTRA_SECONDS = 3_600;

export interface Workshop {
  readonly chain: ChainService;
  readonly nodeId: string;
  /** The lab's nodes, whose practice wallets hold their rewards. */
  readonly nodeIds: readonly string[];
  readonly nowMs: number;
  /** Returns a nonce with which the header meets its own target. */
  mine(header: BlockHeader): Promise<number>;
}

/** @throws HttpProblem if this chain's rules or outputs leave no room for the cheat. */
export async function makeBadBlock(kind: CheatKind, workshop: Workshop): Promise<Block> {
  const { chain, nodeId, nodeIds, nowMs } = workshop;
  const honest = createDataTransaction(HONEST_TEXT, nowMs, randomBytes);
  const template = (...transactions: Entry[]): BlockTemplate => {
    const extraNonce = randomBytes(8).readBigUInt64LE();
    return buildTemplate({ parent: chain.tip, transactions, params: chain.params, miner: nodeId, extraNonce, nowMs });
  };
  const mined = async ({ header, transactions }: BlockTemplate, changes: Partial<BlockHeader> = {}): Promise<Block> => {
    const changed = { ...header, ...changes };
    return createBlock({ ...changed, nonce: await workshop.mine(changed) }, transactions);
  };
  const plain = template(honest);
  // A template takes only payments that the mempool has admitted, and claims only what it has earned.
  const withCoins = (payments: readonly Payment[], reward?: Output): BlockTemplate => {
    const coinbase = createCoinbase(plain.parent.height + 1, randomBytes(8).readBigUInt64LE(), nodeId, reward);
    const transactions = [coinbase, ...payments];
    return { ...plain, header: { ...plain.header, merkleRoot: merkleRootOf(transactions).root }, transactions };
  };
  const cheats: Record<CheatKind, () => Block | Promise<Block>> = {
    'little-work'() {
      checkNeedsWork(plain.header);
      let { header } = plain;
      while (isHashBelowTarget(hashHeader(header), header.bits)) header = { ...header, nonce: header.nonce + 1 };
      return createBlock(header, plain.transactions);
    },
    async 'changed-entry'() {
      const { header, transactions } = await mined(plain);
      return createBlock(header, transactions.with(1, encodeDataTransaction(CHANGED_TEXT, nowMs, honest.salt)));
    },
    'easy-target'() {
      checkNeedsWork(plain.header);
      return mined(plain, { bits: encodeBits(2n * targetOf(plain.header.bits)!) });
    },
    'future-time': () => mined(plain, { time: plain.header.time + chain.params.maxFutureSeconds + EXTRA_SECONDS }),
    'repeated-entry'() {
      const earlier = recentEntry(chain);
      return mined(earlier === undefined ? template(honest, honest) : template(earlier));
    },
    'forged-signature'() {
      const seed = randomBytes(32);
      const signature = signWith(seed, bytesToSign(Buffer.from(HONEST_TEXT), signatureNamespace(chain.genesis.hash)));
      return mined(template(encodeSignedTransaction(CHANGED_TEXT, { publicKey: publicKeyOf(seed), signature })));
    },
    'double-spend': () => mined(withCoins(spendTwice(chain, nodeIds))),
    'stolen-output': () => mined(withCoins([steal(chain, nodeIds)])),
    'large-reward': () => mined(withCoins([], largeReward(chain, nodeId))),
  };
  return cheats[kind]();
}

/** @throws HttpProblem */
function checkNeedsWork({ bits }: BlockHeader): void {
  if (2n * targetOf(bits)! <= targetOf(bitsOfDifficulty(0))!) return;
  const detail = 'this chain needs almost no work, so a block cannot have less; use a chain with difficulty 1 or more';
  throw new HttpProblem(409, 'no-work-needed', detail);
}

function recentEntry(chain: ChainService): Entry | undefined {
  const { height: top } = chain.tip;
  for (let height = top; height > Math.max(0, top - SEARCHED_BLOCKS); height--) {
    const entry = Iterator.from(chain.blocks.transactionsOf(chain.nodeAt(height)!)).find(isEntry);
    if (entry !== undefined) return entry;
  }
  return undefined;
}
