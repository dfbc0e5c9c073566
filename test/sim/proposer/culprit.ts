import type { Block } from '../../../src/consensus/block.js';
import type { BlockNode } from '../../../src/consensus/block-tree.js';
import type { Hash } from '../../../src/consensus/codec.js';
import { createDataTransaction } from '../../../src/consensus/data-transaction.js';
import { isHashBelowTarget } from '../../../src/consensus/target.js';
import { isEntry, type Entry } from '../../../src/consensus/transaction.js';
import { every, type Timer } from '../../../src/node/base/common/time/clock.js';
import { buildTemplate, sealTemplate } from '../../../src/node/core/miner/block-template.js';
import type { Body } from '../../../src/node/core/peers/protocol/messages.js';
import type { Node } from '../../../src/node/node.js';
import { membershipOf } from '../../support/members.js';
import type { SeededRandom } from '../../../src/playground/simulation/seeded-random.js';
import type { SimMemberMesh } from './network.js';

/** Makes a real node misbehave. */
export class Culprit {
  readonly node: Node;
  readonly #timers: Timer[] = [];
  /** The entries that the node has seen, in order. */
  readonly #entries = new Map<Hash, Entry>();
  #blocks = 0n;

  constructor(
    readonly network: SimMemberMesh,
    readonly name: string,
    readonly dice: SeededRandom,
  ) {
    this.node = network.net.node(name);
    this.node.mempool.events.on('added', ({ transactions }) => {
      for (const entry of transactions.filter(isEntry)) this.#entries.set(entry.id, entry);
    });
  }

  get certified(): BlockNode | undefined {
    return this.node.chain.node(membershipOf(this.node).voting.certifiedHash);
  }

  /** Returns the other nodes' entries that the branch of `block` lacks. */
  pendingAfter(block: BlockNode): Entry[] {
    const { chain } = this.node;
    const isOnBranch = (node: BlockNode): boolean => chain.contains(block, node);
    return [...this.#entries.values()].filter(({ id }) => chain.entries.find(id, isOnBranch) === undefined);
  }

  newEntry(data = 'filler'): Entry {
    const nowMs = this.network.net.clock.nowMs();
    return createDataTransaction(data, nowMs, (length) => Buffer.from(this.dice.bytes(length)));
  }

  /** Mines a block without storing it. Its time is `aheadMs` ahead of the clock, or the earliest valid time. */
  build(parent: BlockNode, transactions: readonly Entry[] = [], aheadMs = 0): Block {
    const template = buildTemplate({
      parent,
      transactions,
      params: this.node.chain.params,
      miner: this.name,
      extraNonce: ++this.#blocks,
      nowMs: this.network.net.clock.nowMs() + aheadMs,
    });
    for (let nonce = 0; ; nonce++) {
      const block = sealTemplate(template, nonce);
      if (isHashBelowTarget(block.hash, block.header.bits)) return block;
    }
  }

  /** Mines a block, sends it to all peers and stores it. */
  publish(parent: BlockNode, transactions: readonly Entry[] = [], aheadMs = 0): BlockNode {
    const { chain, peers } = this.node;
    const block = chain.validator.verify(this.build(parent, transactions, aheadMs));
    peers.announce(block);
    chain.accept(block);
    return chain.node(block.hash)!;
  }

  /**
   * While this member has the role and entries wait, it proposes the result of `make`, at most once per interval.
   * @param isImpatient whether it gives up every other member's round at once.
   */
  propose(intervalMs: number, make: (parent: BlockNode) => BlockNode, isImpatient = false): void {
    const { voting } = membershipOf(this.node);
    const { members } = this.network;
    const { choose } = voting.rule;
    let proposal: { readonly parent: BlockNode; readonly hash: Hash } | undefined;
    this.node.miner.setPaused('fault', true);
    Object.assign(voting.rule, {
      choose: (round: number): Hash | undefined => {
        const { certified } = this;
        const isOwnRound = certified && members.at((round - certified.height) % members.length) === this.name;
        if (!isOwnRound) return isImpatient ? certified?.hash : choose(round);
        return proposal?.parent.hash === certified.hash ? proposal.hash : undefined;
      },
    });
    this.repeat(intervalMs, () => {
      const parent = this.certified;
      if (parent === undefined || voting.rule.proposer !== this.name || proposal?.parent.hash === parent.hash) return;
      if (this.pendingAfter(parent).length === 0) return;
      proposal = { parent, hash: make(parent).hash };
      voting.review();
    });
  }

  /** Complains without a reason, except when it has the role. */
  complain(): void {
    const { rule } = membershipOf(this.node).voting;
    Object.defineProperty(rule.entries, 'areOverdue', { get: () => rule.proposer !== this.name });
  }

  /** Rewrites or drops the messages that this node sends. */
  tamper(rewrite: (body: Body, to: string) => Body | undefined): void {
    this.network.tap = (body, from, to) => (from === this.name ? rewrite(body, to) : body);
  }

  repeat(intervalMs: number, act: () => void): void {
    this.#timers.push(every(this.network.net.clock, intervalMs, act));
  }

  /** Registers something that `remove` must end. */
  onRemove(cancel: () => void): void {
    this.#timers.push({ cancel });
  }

  async remove(): Promise<void> {
    for (const timer of this.#timers) timer.cancel();
    await this.network.net.remove(this.name);
    this.network.tap = undefined;
  }
}
