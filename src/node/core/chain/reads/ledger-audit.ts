// The ledger's rows have no checksum, so a corrupt row can make a valid block or payment look invalid. The node would
// then ban an honest peer, and never accept that block. Before it does, it compares the rows behind its verdict with the
// blocks that they name. Valid blocks and payments never get here. Only the search for a lost reward grows with
// the payer's history, so all but its first page runs in the background.
import { isDeepStrictEqual } from 'node:util';
import { decodeBlock, type Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import { outputsOf } from '../../../../consensus/coins/check-coins.js';
import { sumOf } from '../../../../consensus/coins/money.js';
import { nameOf, type Outpoint, type Payment } from '../../../../consensus/coins/payment.js';
import { UnconfirmedRuleError, type RuleError } from '../../../../consensus/rule-error.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import { DatabaseDamagedError } from '../../../base/storage/storage-errors.js';
import type { OutputCursor, Place } from '../../coins/coin.store.js';
import type { Ledger } from '../../coins/ledger.js';
import { Draft } from '../draft.js';
import type { ChainState } from '../tree/chain-state.js';
import type { BackgroundCheck, Check } from '../upkeep/background-check.js';
import type { BlockReader } from './block-reader.js';
import type { EntryFinder } from './entry-finder.js';

/** What a row says about one of the transactions of a block. */
interface Claim {
  readonly place: Place;
  readonly isTrueOf: (transaction: Transaction) => boolean;
}

export class LedgerAudit {
  /** The last damage that was found. Only a reindex repairs it, so it lasts as long as the process. */
  damage: DatabaseDamagedError | undefined;

  constructor(
    private readonly ledger: Ledger,
    private readonly state: ChainState,
    private readonly blocks: BlockReader,
    private readonly entries: EntryFinder,
    readonly background: BackgroundCheck,
  ) {}

  /**
   * Call this when Ledger.check() has thrown `error` for a child of `parent`.
   * @param onInvalid is called later if an unconfirmed verdict proves right.
   * @throws DatabaseDamagedError or BlockDamagedError if this node's data is at fault.
   * @throws UnconfirmedRuleError if it may be. That is no fault, because any miner can cause it with an invalid block.
   */
  checkVerdict(block: Block, parent: BlockNode, error: RuleError, draft: Draft, onInvalid: () => void): void {
    const payments = block.transactions.filter((item) => item.kind === 'payment');
    // A rule about a sum names no input, because it depends on all of them.
    const { input: named } = error.data;
    const isSuspect = (input: Outpoint): boolean => named === undefined || nameOf(input) === named;
    const inputs = payments.flatMap((payment) => payment.inputs.filter(isSuspect));
    this.checkRowsOf(inputs, draft);
    if (error.code !== 'bad-txns-inputs-missingorspent') return;
    const payment = payments.find((item) => item.inputs.some(isSuspect))!;
    const input = inputs[0]!;
    if (this.#searchForLoss(input, payment, parent, draft).next().done) return;
    // The draft is gone by the time that this search begins. If another one is running, this one starts when a
    // peer offers the block again.
    this.background.start(this.#searchForLoss(input, payment, parent), () => {
      const isStillMissing = this.state.node(parent.hash) && this.ledger.at(parent).unspent(input) === undefined;
      if (isStillMissing) onInvalid();
    });
    const doubt = 'unless the ledger has lost it, which the node now checks';
    throw new UnconfirmedRuleError(error.code, `${error.message}, ${doubt}`, error.data);
  }

  /**
   * Finish this before dropping pending payments that seem invalid on the tip.
   * @throws DatabaseDamagedError or BlockDamagedError if this node's data is at fault.
   */
  *checkDrop(payments: readonly Payment[], tip: BlockNode, isPending: (id: Hash) => boolean): Check {
    this.checkRowsOf(payments.flatMap(({ inputs }) => inputs));
    for (const payment of payments) {
      const missing = payment.inputs.find((input) => !isPending(input.id) && this.ledger.output(input) === undefined);
      if (missing !== undefined) yield* this.#searchForLoss(missing, payment, tip);
    }
  }

  /**
   * Compares the rows that create or spend these outputs with their blocks, and reads each block once. It includes the
   * rows of all branches, because the corrupt part of a row may be the one that names its block.
   * @throws DatabaseDamagedError, BlockDamagedError
   */
  checkRowsOf(outpoints: readonly Outpoint[], draft = new Draft(this.state)): void {
    const distinct = new Map(outpoints.map((outpoint) => [nameOf(outpoint), outpoint]));
    const claims = distinct.values().flatMap((outpoint) => this.#claimsAbout(outpoint));
    for (const [blockId, ofBlock] of Map.groupBy(claims, ({ place }) => place.id)) {
      const node = blockId > 0 && blockId <= this.blocks.lastId ? draft.nodeById(blockId) : undefined;
      if (node === undefined) throw this.#damage('the ledger has rows that no block explains');
      const { transactions } = draft.block(node.hash) ?? decodeBlock(this.blocks.bytesOf(node.hash)!);
      if (ofBlock.every(({ place, isTrueOf }) => place.height === node.height && transactions.some(isTrueOf))) continue;
      throw this.#damage(`the ledger does not match block ${node.height} (${node.hash})`);
    }
  }

  #claimsAbout(outpoint: Outpoint): Claim[] {
    const { store } = this.ledger;
    const creations = store.outputs(outpoint).map(({ place, value }): Claim => ({
      place,
      isTrueOf: (item) => item.id === value.id && isDeepStrictEqual(outputsOf(item, place.height)[value.index], value),
    }));
    const spends = store.spends(outpoint).map(({ place, value: spender }): Claim => ({
      place,
      isTrueOf: (item) =>
        item.id === spender && item.kind === 'payment' && item.inputs.map(nameOf).includes(nameOf(outpoint)),
    }));
    return [...creations, ...spends];
  }

  /**
   * A lost row names no block. The entry index still finds the payment that created the output. Rewards are not in that
   * index, but a lost one is among the payer's outputs under a damaged id, or leaves them short of the payer's balance.
   * @throws DatabaseDamagedError if the row is lost.
   */
  *#searchForLoss(input: Outpoint, { payer }: Payment, parent: BlockNode, draft?: Draft): Check {
    const coins = this.ledger.at(parent);
    if (coins.spenderOf(input) !== undefined) return;
    const blockIds = new Set(this.ledger.store.outputs(input).map(({ place }) => place.id));
    const unlisted = this.entries.find(input.id, ({ id }) => !blockIds.has(id));
    if (unlisted !== undefined && input.index < outputsOf(unlisted.transaction, unlisted.node.height).length) {
      throw this.#damage(`the ledger lacks an output of block ${unlisted.node.height} (${unlisted.node.hash})`);
    }
    let missingCents = coins.balanceOf(payer);
    for (let cursor: OutputCursor | undefined; ; yield) {
      const { outputs, next } = coins.pageOf(payer, Infinity, cursor);
      const similar = outputs.filter(({ id }) => isSimilar(id, input.id));
      this.checkRowsOf(similar, draft);
      if (similar.some((output) => this.ledger.output(output) === undefined)) {
        throw this.#damage("the ledger's index by owner lists an output that the ledger lacks");
      }
      missingCents -= sumOf(outputs);
      if (missingCents === 0) return;
      if (next === undefined) {
        throw this.#damage(`the ledger's outputs of ${payer.toString('hex')} do not add up to its balance`);
      }
      cursor = next;
    }
  }

  #damage(what: string): DatabaseDamagedError {
    return (this.damage = new DatabaseDamagedError(this.ledger.store.file, what));
  }
}

/** Different hashes never share a half, unless one is a damaged copy of the other. */
function isSimilar(a: Hash, b: Hash): boolean {
  const half = a.length / 2;
  return a.startsWith(b.slice(0, half)) || a.endsWith(b.slice(half));
}
