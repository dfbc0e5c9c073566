import { computed, effect, signal, untracked } from '@preact/signals';
import { ignoringErrors } from '../../common/ignoring-errors.js';
import { firstHeight } from './branches.js';
import { chainChanges } from './changes.js';
import { isBlockLost } from './follow-nodes.js';
import type { TreeBlock } from './tree-block.js';
import { home } from './network.js';
import { servingUrl } from './node-states.js';
import { closeReplay, pathDown, treeThen } from './replay.js';
import { reorgs, setReorgs, type ReorgRecord } from './reorgs.js';

/** Number of blocks below the fork that are stored individually. Older blocks are collapsed into one run. */
const KEPT_BELOW = 5;

/** The storage key includes the genesis hash, because a different chain may later be served at the same address. */
const keyOf = (genesis: string): string => `replays of ${servingUrl()} after ${genesis}`;

interface Kept {
  /** The home node's tip when the records were stored. A node without this block has begun another chain. */
  readonly tip: string;
  readonly records: readonly ReorgRecord[];
}

/**
 * Persists reorganisations in sessionStorage, per chain, so that they can be replayed after a reload. Their blocks are
 * stored too, because nodes report old blocks only in summary and may never have received the blocks of a losing
 * branch.
 */
export function keepReorgs(): void {
  const genesis = computed(() => home.value?.status?.genesis);
  const tip = computed(() => home.value?.tip?.hash ?? '');
  /** Undefined while the stored records are being checked, so that they are not overwritten. */
  const key = signal<string | undefined>(undefined);
  let round = 0;
  const restore = async (from: string): Promise<void> => {
    const own = ++round;
    key.value = undefined;
    closeReplay();
    setReorgs([]);
    const kept = read(from);
    const isValid = kept !== undefined && kept.records.length > 0 && !(await isBlockLost(kept.tip));
    if (own !== round) return;
    if (isValid) setReorgs([...reorgs.value, ...kept.records]);
    key.value = from;
  };
  // One effect does both, so that the tip of a new chain is never stored with the records of the old one.
  let chain: string | undefined;
  effect(() => {
    if (genesis.value === undefined) return;
    const now = `${genesis.value} ${chainChanges.value}`;
    const from = keyOf(genesis.value);
    if (now !== chain) untracked(() => void restore(from));
    chain = now;
    const [to, kept] = [key.value, { tip: tip.value, records: reorgs.value }];
    if (to !== undefined) untracked(() => write(to, kept));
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

function plain({ hash, parent, height, miner, entries, payments, run }: TreeBlock): TreeBlock {
  return { hash, parent, height, miner, entries, payments, ...(run !== undefined && { run }) };
}

function read(key: string): Kept | undefined {
  // Storage may be disabled in the browser.
  return ignoringErrors(() => JSON.parse(sessionStorage.getItem(key) ?? 'null') as Kept | null) ?? undefined;
}

function write(key: string, { tip, records }: Kept): void {
  try {
    const withTrees = records.map((record) => ({ ...record, tree: treeToKeep(record) }));
    sessionStorage.setItem(key, JSON.stringify({ tip, records: withTrees }));
  } catch {
    // Storage is disabled or full. The page works without it, but retry with the newer half of the records, which may
    // fit.
    if (records.length > 1) write(key, { tip, records: records.slice(0, records.length >> 1) });
  }
}
