import { batch, computed, signal } from '@preact/signals';
import type { Block } from '../../consensus/block.js';
import { isBlockLost } from '../model/follow-nodes.js';
import { t } from '../model/format.js';
import { finalBlock, home, homeUrl } from '../model/network.js';
import { request } from '../model/rest.js';
import { loadPast, type Past } from './load-past.js';
import { mineAgain } from './mine.js';
import { changeText, nextBlock, plausibleTime, relink, tipOf, validateChain } from './rewrite.js';

/** The reader may race the nodes from a block that had at most this many blocks on top when the page opened. */
const MAX_DEPTH = 20;
/** Ends a race against nodes that are faster than the browser. */
export const MAX_BRANCH_BLOCKS = 60;

/** The reader's copy of the chain, from the block with the edited entry on. */
export class Branch {
  readonly text = signal('');
  readonly blocks = signal<readonly Block[]>([]);
  /** The index of the block whose nonce is being searched, and the hashes tried for it. */
  readonly search = signal<{ readonly index: number; readonly tried: number } | undefined>(undefined);
  /** Hashes tried since the last edit. */
  readonly hashes = signal(0);
  /** Set while the branch is being published, when it must not change. */
  readonly isLocked = signal(false);
  #mining = new AbortController();

  readonly isChanged = computed(() => this.text.value !== this.past.text);
  readonly isBusy = computed(() => this.search.value !== undefined || this.isLocked.value);
  /** The rule that each block breaks. */
  readonly codes = computed(() => validateChain(this.past.rules, this.blocks.value, this.past));
  /** The valid blocks precede the invalid ones. */
  readonly validCount = computed(() => this.codes.value.filter((code) => code === undefined).length);
  readonly isValid = computed(() => this.validCount.value === this.blocks.value.length);

  /** The work of the valid blocks. Like `nodesWork`, it counts from the parent of the edited block. */
  readonly work = computed(() => {
    const { rules, parent } = this.past;
    return tipOf(rules, parent, this.blocks.value.slice(0, this.validCount.value)).chainWork - parent.chainWork;
  });
  readonly nodesWork = computed(() => this.#sinceParent(home.value?.status?.chainWork ?? '0'));
  readonly nodesCount = computed(() => Math.max(0, (home.value?.tip?.height ?? 0) - this.past.parent.height));
  readonly isAhead = computed(() => this.work.value > this.nodesWork.value);

  /** Says why the reader cannot win by mining on, or is undefined. */
  readonly obstacle = computed(() => {
    const { firstHeight, blocks, maxReorgDepth } = this.past;
    if (firstHeight <= (finalBlock.value?.height ?? -1)) return t('past.final', { height: firstHeight });
    if (this.nodesCount.value > maxReorgDepth) return t('past.reorgLimit', { n: maxReorgDepth });
    if (blocks.length - 1 > MAX_DEPTH) return t('past.tooDeep', { n: MAX_DEPTH });
    const isAtLimit = Math.max(this.nodesCount.value, this.blocks.value.length) >= MAX_BRANCH_BLOCKS;
    return isAtLimit && !this.isAhead.value ? t('past.outrun', { n: MAX_BRANCH_BLOCKS }) : undefined;
  });

  constructor(readonly past: Past) {
    this.text.value = past.text;
    this.blocks.value = past.blocks;
  }

  get edited(): Block {
    return this.blocks.value[0]!;
  }

  /** Starts again from the nodes' blocks, because a new text makes all earlier mining worthless. */
  edit(text: string): void {
    const { rules, blocks, entryId } = this.past;
    const edited = changeText(rules, blocks[0]!, entryId, text.toWellFormed());
    batch(() => {
      this.text.value = text;
      this.hashes.value = 0;
      this.blocks.value = relink(rules, blocks.with(0, edited));
    });
  }

  /** Mines those of the first `count` blocks that lack their proof of work. */
  async repair(count = Infinity): Promise<void> {
    await this.#mineWhile(() => (this.validCount.value < count ? this.#lackingWork() : undefined));
  }

  /**
   * Repairs the branch, and adds empty blocks until it has more work than the home node's chain.
   * @returns false if it was stopped, or cannot get ahead.
   * @throws MinichainError
   */
  async mineAhead(): Promise<boolean> {
    const { rules, params, parent, blocks: originals } = this.past;
    let isAhead = false;
    await this.#mineWhile(async () => {
      if (!this.isValid.value) return this.#lackingWork();
      // The tip that the page shows can be some blocks behind.
      const { chainWork } = await request(homeUrl(), 'GET /status', {});
      isAhead = this.work.value > this.#sinceParent(chainWork);
      if (isAhead || this.obstacle.value !== undefined || this.blocks.value.length >= MAX_BRANCH_BLOCKS)
        return undefined;
      const time = plausibleTime(Date.now(), originals.at(-1)!.header);
      return nextBlock(rules, params, tipOf(rules, parent, this.blocks.value), time);
    });
    return isAhead;
  }

  stop(): void {
    this.#mining.abort();
  }

  /** Returns the first invalid block if mining can help it. */
  #lackingWork(): Block | undefined {
    const index = this.validCount.value;
    return this.codes.value[index] === 'high-hash' ? this.blocks.value[index] : undefined;
  }

  /** Mines each block that `next` returns, and puts it after the valid blocks. */
  async #mineWhile(next: () => Block | undefined | Promise<Block | undefined>): Promise<void> {
    const { rules } = this.past;
    this.stop();
    const mining = new AbortController();
    this.#mining = mining;
    try {
      for (;;) {
        const index = this.validCount.value;
        this.search.value = { index, tried: 0 };
        const block = await next();
        if (block === undefined || mining.signal.aborted) return;
        const mined = await mineAgain(rules, block, (tried) => (this.search.value = { index, tried }), mining.signal);
        this.hashes.value += mined.header.nonce + 1;
        this.blocks.value = relink(rules, this.blocks.value.toSpliced(index, 1, mined));
      }
    } catch (error) {
      if (!mining.signal.aborted) throw error;
    } finally {
      if (this.#mining === mining) this.search.value = undefined;
    }
  }

  #sinceParent(chainWork: string): bigint {
    const work = BigInt(`0x${chainWork}`) - this.past.parent.chainWork;
    return work > 0n ? work : 0n;
  }
}

let latest: { readonly place: string; readonly branch: Branch } | undefined;

/**
 * Loads the branch at a route id. The latest branch is kept once it is edited, so that a look at another view does not
 * lose the reader's work. It is dropped if the node has begun another chain.
 */
export async function openBranch(place: string): Promise<Branch> {
  const kept = branchAt(place);
  const original = kept?.past.blocks[0];
  if (kept?.isChanged.peek() === true && original !== undefined && !(await isBlockLost(original.hash))) return kept;
  latest = { place, branch: new Branch(await loadPast(place)) };
  return latest.branch;
}

/** Returns the branch that the page has opened at this route id, if any. */
export function branchAt(place: string): Branch | undefined {
  return latest?.place === place ? latest.branch : undefined;
}
