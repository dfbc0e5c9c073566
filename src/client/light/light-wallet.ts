/*
 * The wallet of section 8 of the white paper. It keeps headers instead of blocks, and only the transactions of its own
 * key, each with the blocks to which a Merkle branch has tied it. This file has no I/O and no clock: asked-node.ts
 * brings the headers and the proofs.
 *
 * Proofs are only ever added. Confirmations, the balance and "undone" are derived from the chain with the most work, so
 * a reorganisation has nothing to rewind.
 *
 * The wallet cannot check that a payment's inputs exist, are the payer's and are unspent, or that a reward is no larger
 * than the rules allow. It also cannot know whether the nodes have listed all of its transactions.
 */
import type { BlockNode } from '../../consensus/block-tree.js';
import { checkHeaderContext, checkProofOfWork } from '../../consensus/check-header.js';
import type { Hash } from '../../consensus/codec.js';
import type { CoinbaseTransaction } from '../../consensus/coinbase.js';
import { isMature, outputsOf, type Unspent } from '../../consensus/coins/check-coins.js';
import { sumOf, type CoinRules, type Output } from '../../consensus/coins/money.js';
import { nameOf, type Payment } from '../../consensus/coins/payment.js';
import { isBetterTip } from '../../consensus/fork-choice.js';
import { hash256 } from '../../consensus/hash.js';
import { decodeHeader } from '../../consensus/header.js';
import type { ConsensusParams } from '../../consensus/params.js';
import { ProofError } from '../../consensus/proofs/proof-error.js';
import { rootOf, type MerkleBranch } from '../../consensus/proofs/work/merkle-branch.js';
import { workOf } from '../../consensus/target.js';
import { checkSignature, checkTransaction, decodeTransaction } from '../../consensus/transaction.js';
import { bytesOfHex } from '../bytes.js';

export interface WalletHeader extends BlockNode {
  readonly parent: WalletHeader | undefined;
  readonly merkleRoot: Hash;
}

/** A transaction's bytes in hex, and its path to the Merkle root of its block. */
export interface TransactionProof extends MerkleBranch {
  readonly transaction: string;
}

export interface WalletItem {
  readonly id: Hash;
  readonly kind: 'reward' | 'received' | 'sent';
  /** The key of a received payment's payer, or of a sent payment's first recipient. Null for a reward. */
  readonly other: string | null;
  /** Without the fee and the change. */
  readonly amountCents: number;
  /** The height of the item's block, or of the last block that had it. */
  readonly height: number;
  /** 0 if the item is undone: none of its blocks is on the chain with the most work. */
  readonly confirmations: number;
}

/** A block that contains a transaction, and the proof of that. */
export interface ProvenPlace {
  readonly height: number;
  readonly hash: Hash;
  readonly proof: TransactionProof;
}

interface Proven {
  readonly transaction: Payment | CoinbaseTransaction;
  /** The latest first. Several branches can contain the same payment. */
  readonly places: readonly [ProvenPlace, ...ProvenPlace[]];
}

export class LightWallet {
  /** The chain with the most work, by height. The wallet itself keeps no side header; see branch.ts. */
  readonly #chain: WalletHeader[];
  readonly #genesis: WalletHeader;
  /** Bounded by the wallet's transactions in blocks that have been on the chain with the most work. */
  readonly #proven = new Map<Hash, Proven>();
  readonly #owner: Uint8Array;
  #proofCount = 0;

  /** @param key the wallet's public key, as 64 hex digits. */
  constructor(
    readonly key: string,
    readonly params: ConsensusParams & { readonly coins: CoinRules },
  ) {
    const { hash, header } = params.genesis;
    const { time, bits, merkleRoot } = header;
    this.#genesis = { hash, parent: undefined, height: 0, time, bits, merkleRoot, chainWork: workOf(bits), id: 0 };
    this.#chain = [this.#genesis];
    this.#owner = bytesOfHex(key);
  }

  get tip(): WalletHeader {
    return this.#chain.at(-1) ?? this.#genesis;
  }

  get proofCount(): number {
    return this.#proofCount;
  }

  headerAt(height: number): WalletHeader | undefined {
    return this.#chain[height];
  }

  /** Reports whether a block is on the chain with the most work. */
  isActive({ height, hash }: Pick<BlockNode, 'height' | 'hash'>): boolean {
    return this.#chain[height]?.hash === hash;
  }

  /** Returns the last header that a branch shares with the chain that has the most work. */
  forkPointOf(tip: WalletHeader): WalletHeader {
    let at: WalletHeader | undefined = tip;
    while (at !== undefined && !this.isActive(at)) at = at.parent;
    return this.#chain[at?.height ?? 0] ?? this.#genesis;
  }

  /**
   * Checks a header's link, work, difficulty and time, with the same code as a full node.
   * @throws ProofError `link`, or RuleError.
   */
  checkHeader(hex: string, parent: WalletHeader, nowSeconds: number): WalletHeader {
    const bytes = bytesOfHex(hex);
    const hash = hash256(bytes);
    const height = parent.height + 1;
    const known = this.#chain[height];
    if (known?.hash === hash) return known;

    const header = decodeHeader(bytes);
    if (header.previousHash !== parent.hash) {
      throw new ProofError('link', `header ${height} does not follow the header before it`);
    }
    checkProofOfWork(header, hash, this.params);
    checkHeaderContext(header, hash, parent, this.params, nowSeconds);
    const { time, bits, merkleRoot } = header;
    return { hash, parent, height, time, bits, merkleRoot, chainWork: parent.chainWork + workOf(bits), id: 0 };
  }

  /** Switches to a checked header's branch if it has more work. On a tie, the tip stays. */
  follow(tip: WalletHeader): void {
    if (!isBetterTip(tip, this.tip)) return;
    const branch: WalletHeader[] = [];
    for (let at: WalletHeader | undefined = tip; at !== undefined && !this.isActive(at); at = at.parent) {
      branch.push(at);
    }
    this.#chain.length = tip.height + 1 - branch.length;
    for (const header of branch.reverse()) this.#chain.push(header);
  }

  /**
   * Checks that a transaction is in a block, concerns this wallet and has its payer's signature.
   * @returns the transaction's id.
   * @throws ProofError, or RuleError if the transaction is malformed or its signature is wrong.
   */
  acceptProof({ height, hash, merkleRoot }: WalletHeader, proof: TransactionProof): Hash {
    const transaction = decodeTransaction(bytesOfHex(proof.transaction), this.params);
    const { id, kind } = transaction;
    const places = this.#proven.get(id)?.places ?? [];
    if (places.some((place) => place.hash === hash)) return id;

    if (rootOf(id, proof) !== merkleRoot) {
      throw new ProofError('merkle', `a Merkle branch does not lead to the root of block ${height}`);
    }
    if ((kind !== 'payment' && kind !== 'coinbase') || !this.#concerns(transaction)) {
      throw new ProofError('transaction', `a transaction of block ${height} does not concern this wallet`);
    }
    checkTransaction(transaction);
    checkSignature(transaction, this.params.genesis.hash);
    this.#proofCount += 1;
    this.#proven.set(id, { transaction, places: [{ height, hash, proof }, ...places] });
    return id;
  }

  /** Returns the proof by which a transaction counts, or undefined if it does not count. */
  proofOf(id: Hash): ProvenPlace | undefined {
    return this.#proven.get(id)?.places.find((place) => this.isActive(place));
  }

  /** The wallet's rewards and payments, oldest first. */
  items(): WalletItem[] {
    const placed = Array.from(this.#proven.values(), ({ transaction, places }) => ({
      transaction,
      place: this.proofOf(transaction.id) ?? places[0],
    }));
    placed.sort(({ place: one }, { place: other }) => one.height - other.height || one.proof.pos - other.proof.pos);
    return placed.map(({ transaction, place }) => ({
      id: transaction.id,
      ...this.#flowOf(transaction),
      height: place.height,
      confirmations: this.isActive(place) ? this.tip.height - place.height + 1 : 0,
    }));
  }

  /** Adds up the proven outputs that no proven payment spends. The balance includes the immature rewards. */
  balance(): { readonly balanceCents: number; readonly immatureCents: number } {
    const received: Unspent[] = [];
    const spent = new Set<string>();
    for (const { transaction } of this.#proven.values()) {
      const place = this.proofOf(transaction.id);
      if (place === undefined) continue;
      received.push(...outputsOf(transaction, place.height).filter((output) => this.#owns(output)));
      if (this.#hasPaid(transaction)) for (const input of transaction.inputs) spent.add(nameOf(input));
    }
    const unspent = received.filter((output) => !spent.has(nameOf(output)));
    const immature = unspent.filter((output) => !isMature(output, this.tip.height + 1, this.params.coins));
    return { balanceCents: sumOf(unspent), immatureCents: sumOf(immature) };
  }

  #flowOf(transaction: Proven['transaction']): Pick<WalletItem, 'kind' | 'other' | 'amountCents'> {
    const outputs = outputsOf(transaction, 0);
    const amountCents = sumOf(outputs.filter((output) => this.#owns(output)));
    if (transaction.kind === 'coinbase') return { kind: 'reward', other: null, amountCents };
    const { payer } = transaction;
    if (!payer.equals(this.#owner)) return { kind: 'received', other: payer.toString('hex'), amountCents };
    const paid = outputs.filter((output) => !this.#owns(output));
    return { kind: 'sent', other: (paid[0]?.owner ?? payer).toString('hex'), amountCents: sumOf(paid) };
  }

  #concerns(transaction: Proven['transaction']): boolean {
    return outputsOf(transaction, 0).some((output) => this.#owns(output)) || this.#hasPaid(transaction);
  }

  #hasPaid(transaction: Proven['transaction']): transaction is Payment {
    return transaction.kind === 'payment' && transaction.payer.equals(this.#owner);
  }

  #owns({ owner }: Output): boolean {
    return owner.equals(this.#owner);
  }
}
