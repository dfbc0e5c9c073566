import { effect, untracked } from '@preact/signals';
import { firstHeight } from '../tree/branches.js';
import type { TreeBlock } from '../tree/tree-block.js';
import { home, HOME_URL } from './network.js';
import { closeReplay, pathDown, treeThen } from './replay.js';
import { reorgs, type ReorgRecord } from './reorgs.js';

/** Number of blocks below the fork that are stored individually. Older blocks are collapsed into one run. */
const KEPT_BELOW = 5;

/** The storage key includes the genesis hash, because a different chain may later be served at the same address. */
const keyOf = (genesis: string): string => `reorganisations of ${HOME_URL} after ${genesis}`;

/**
 * Persists reorganisations in sessionStorage, per chain, so that they can be replayed after a reload. Their blocks are
 * stored too, because nodes report old blocks only in summary and may never have received the blocks of a losing
 * branch.
 */
export function keepReorgs(): void {
  let genesis: string | undefined;
  effect(() => {
    const now = home.value?.status?.genesis;
    const records = reorgs.value;
    if (now === undefined) return;
    if (now === genesis) {
      untracked(() => write(now, records));
      return;
    }
    const isFirst = genesis === undefined;
    genesis = now;
    if (!isFirst) closeReplay();
    reorgs.value = [...(isFirst ? records : []), ...read(now)];
  });
}

/** Caches the tree of each record, once all of its blocks have arrived. */
const completeTrees = new WeakMap<ReorgRecord, readonly TreeBlock[]>();

function treeToKeep(record: ReorgRecord): readonly TreeBlock[] {
  const known = record.tree ?? completeTrees.get(record);
  if (known !== undefined) return known;
  const { fork, previous, tip } = record;
  const then = new Map(treeThen(record).map((block) => [block.hash, block]));
  const [off, on] = [previous, tip].map(({ hash }) => pathDown(then, hash, fork.hash));
  const below = pathDown(then, fork.hash, '').slice(0, KEPT_BELOW);
  const lowest = then.get(below.at(-1) ?? '');
  const rest = lowest === undefined ? 0 : firstHeight(lowest);
  const tree = [...off!, ...on!, ...below].map((hash) => plain(then.get(hash)!));
  if (rest > 0) {
    tree.push({ hash: lowest!.parent, parent: '', height: rest - 1, run: rest, miner: '', entries: 0 });
  }
  const isWhole = lowest !== undefined && [off, on].every((path) => then.get(path!.at(-1) ?? '')?.parent === fork.hash);
  if (isWhole) completeTrees.set(record, tree);
  return tree;
}

function plain({ hash, parent, height, miner, entries, run }: TreeBlock): TreeBlock {
  return { hash, parent, height, miner, entries, ...(run !== undefined && { run }) };
}

function read(genesis: string): readonly ReorgRecord[] {
  try {
    return (JSON.parse(sessionStorage.getItem(keyOf(genesis)) ?? '[]') as readonly ReorgRecord[]) ?? [];
  } catch {
    // Storage may be disabled in the browser.
    return [];
  }
}

function write(genesis: string, records: readonly ReorgRecord[]): void {
  try {
    const kept = records.map((record) => ({ ...record, tree: treeToKeep(record) }));
    sessionStorage.setItem(keyOf(genesis), JSON.stringify(kept));
  } catch {
    // Storage is disabled or full. The page works without it, but retry with the newer half of the records, which may
    // fit.
    if (records.length > 1) write(genesis, records.slice(0, records.length >> 1));
  }
}
