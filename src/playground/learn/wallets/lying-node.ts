// Eve's node, as a light wallet sees it. It passes on a real node's answers, leaves some out, or adds a block of its
// own. That block exists only here, so no real node stores it.
import type { ActivityPage } from '../../../client/answers.js';
import { hexOf } from '../../../client/bytes.js';
import type { WalletNode } from '../../../client/light/wallet-node.js';
import type { Block } from '../../../consensus/block.js';
import { outputsOf } from '../../../consensus/coins/check-coins.js';
import { encodeHeader } from '../../../consensus/header.js';
import { branchOf } from '../../../consensus/proofs/work/merkle-branch.js';
import { MerkleTree } from '../../../consensus/proofs/work/merkle-tree.js';

type Item = ActivityPage['items'][number];

/** @param hidden the ids of the transactions to leave out. It may grow later. */
export function hidingNode(real: WalletNode, hidden: ReadonlySet<string>): WalletNode {
  return {
    network: (options) => real.network(options),
    headers: (query, options) => real.headers(query, options),
    async activity(key, options) {
      const page = await real.activity(key, options);
      return { ...page, items: page.items.filter(({ id }) => !hidden.has(id)) };
    },
  };
}

/** Returns a node whose chain is the real node's below `height`, and ends with `block`. */
export function forgingNode(real: WalletNode, block: Block, height: number): WalletNode {
  return {
    network: (options) => real.network(options),
    async headers({ from = 0, limit } = {}, options) {
      const page = await real.headers({ from, limit }, options);
      const headers = page.headers.slice(0, Math.max(0, height - from));
      const reachesBlock = from + headers.length === height && headers.length !== limit;
      if (reachesBlock) headers.push(hexOf(encodeHeader(block.header)));
      return { ...page, headers, length: height + 1 };
    },
    async activity(key, options) {
      const page = await real.activity(key, options);
      const own = options?.cursor === undefined ? itemsOf(block, height, key) : [];
      const shared = page.items.filter((item) => item.block !== null && item.block.index < height);
      return { ...page, height, tip: block.hash, items: [...own, ...shared] };
    },
  };
}

/** A light wallet reads only an item's block and proof, so the other fields are left out. */
function itemsOf({ hash, transactions }: Block, height: number, key: string): Item[] {
  const tree = MerkleTree.of(transactions.map(({ id }) => id));
  return transactions.flatMap((transaction, pos) => {
    if (!outputsOf(transaction, height).some(({ owner }) => hexOf(owner) === key)) return [];
    const proof = { transaction: hexOf(transaction.bytes), ...branchOf(tree, pos) };
    return { id: transaction.id, block: { index: height, hash }, proof } as Item;
  });
}
