// Two sides with different rules. The lesson decides who mines each block, and the nodes decide what to follow.
import { signal } from '@preact/signals';
import { pause } from '../../../client/http/retry.js';
import { t } from '../../../page/model/format.js';
import { blocks } from '../../../page/model/network.js';
import { request, send } from '../../../page/model/rest.js';
import { setLimit } from '../../lab/page/calls.js';
import { arrange } from '../arrange.js';
import type { Fact } from '../chapter.js';
import { followed, notFollowed } from '../facts.js';
import { until } from '../until.js';
import { branchOf, heightOf, liveNode, liveNodes, mineAt, namesOf, type LiveNode } from '../world.js';
import { ROUND, sideAt, type Side } from './turns.js';

/** The limit on the entries and payments in a block. */
export const MAX = 2;
/** One more than the limit allows. */
const LARGE_BLOCK = [1, 2, 3];
/** Gives the reader time to see each block of a race. */
const PAUSE_MS = 900;
export const SPREAD_TIMEOUT_MS = 60_000;

export class Contest {
  /** The first node of each side mines for it. */
  readonly nodes: Readonly<Record<Side, readonly LiveNode[]>>;
  /** The percentage of the mining power that the side `small` has. */
  readonly share = signal(80);
  /** For each side, the height from which it says that it refuses the other's branch. */
  readonly refusedFrom = signal<Partial<Record<Side, number | undefined>>>({});
  /** The last block before the limit. */
  readonly startHeight = signal(0);
  /** The hashes of all blocks that the side `large` has mined. */
  readonly largeBlocks: string[] = [];
  #turn = 0;

  /** @throws Error if the network has only one node. */
  constructor() {
    const all = liveNodes();
    if (all.length < 2) throw new Error(t('rules.needsNodes', { cluster: 'minichain cluster' }));
    this.nodes = { small: all.slice(0, -1), large: all.slice(-1) };
    this.startHeight.value = heightOf(all[0]!);
  }

  minerOf(side: Side): LiveNode {
    return this.nodes[side][0]!;
  }

  /** The values that most texts need. */
  get names(): { small: string[]; large: string; max: number } {
    return { small: namesOf(this.nodes.small), large: this.minerOf('large').nodeId, max: MAX };
  }

  get stronger(): Side {
    return this.share.value > 50 ? 'small' : 'large';
  }

  /** How many of its own blocks the side `large` has given up. */
  async countDropped(): Promise<number> {
    const { tip } = await branchOf(this.minerOf('large'));
    const kept = new Set([...blocks.chainFrom(tip)].map(({ hash }) => hash));
    return this.largeBlocks.filter((hash) => !kept.has(hash)).length;
  }

  /** The side with the limit refuses the newest large block, and its miner has kept it or given it up. */
  facts(isSplit: boolean): Fact[] {
    const newest = this.largeBlocks.at(-1) ?? '';
    return [notFollowed(newest, this.nodes.small), (isSplit ? followed : notFollowed)(newest, this.nodes.large)];
  }

  /** @throws MinichainError */
  async limit(nodes: readonly LiveNode[], breakAway = false): Promise<void> {
    await arrange(setLimit({ max: MAX, breakAway, nodes: namesOf(nodes) }));
    this.startHeight.value = heightOf(this.minerOf('small'));
  }

  swapShares(): void {
    this.share.value = 100 - this.share.value;
    this.#turn = 0;
  }

  /**
   * Mines whole rounds, until the stronger side's chain has the most work.
   * @throws MinichainError
   */
  async race(minRounds: number, ended: AbortSignal): Promise<void> {
    do {
      await this.mine(sideAt(this.#turn, this.share.value), ended);
      this.#turn++;
      await pause(PAUSE_MS, ended);
    } while (!(await this.#isRaceOver(minRounds)));
  }

  async #isRaceOver(minRounds: number): Promise<boolean> {
    if (this.#turn % ROUND !== 0 || this.#turn < minRounds * ROUND) return false;
    const [small, large] = await Promise.all([branchOf(this.minerOf('small')), branchOf(this.minerOf('large'))]);
    return this.stronger === 'large' ? large.work > small.work : small.work > large.work || small.tip === large.tip;
  }

  /**
   * Mines a block, which for the side `large` exceeds the limit, and waits until every node has judged it.
   * @throws MinichainError
   */
  async mine(side: Side, ended: AbortSignal): Promise<void> {
    ended.throwIfAborted();
    const miner = liveNode(this.minerOf(side).nodeId);
    for (const place of side === 'large' ? LARGE_BLOCK : []) {
      const data = t('rules.entry', { n: heightOf(miner) * LARGE_BLOCK.length + place });
      await send(miner.url, 'POST /blocks', { body: { data } });
    }
    ended.throwIfAborted();
    await mineAt(miner);
    const mined = await branchOf(miner);
    if (side === 'large') this.largeBlocks.push(mined.tip);
    await until(() => this.#isJudged(side, mined.work), ended, SPREAD_TIMEOUT_MS);
  }

  /** A node has judged a branch once it has as much work itself or, on the other side, says that it refuses it. */
  async #isJudged(side: Side, work: bigint): Promise<boolean> {
    const refusedFrom: Partial<Record<Side, number | undefined>> = {};
    for (const own of ['small', 'large'] as const) {
      for (const node of this.nodes[own]) {
        const { chainWork, height, refusedBranch } = await request(node.url, 'GET /status', {});
        const refuses = own !== side && refusedBranch !== undefined;
        if (heightOf(node) !== height || (BigInt(`0x${chainWork}`) < work && !refuses)) return false;
        refusedFrom[own] ??= refusedBranch?.height;
      }
    }
    this.refusedFrom.value = refusedFrom;
    return true;
  }
}
