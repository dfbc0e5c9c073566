import { count, list } from '../../../../common/text/words.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import { nowSeconds, type Clock } from '../../../../node/base/common/time/clock.js';
import type { Obstacle } from '../members-schemas.js';
import type { RecordRebuild } from '../record/record-rebuild.js';
import type { Presence } from '../proposer/presence.js';
import { ROUND_PROBLEMS } from './round-supply.js';
import type { SigningGate } from '../record/signing-gate.js';
import type { Voting } from './voting.js';

export interface ObstaclesDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly gate: SigningGate;
  readonly rebuild: RecordRebuild;
  readonly presence: Presence;
  readonly voting: Voting;
}

const RUNBOOK = 'see docs/log/recovery.md';

/** Explains why blocks do not become final on this node, and why its member does not vote. */
export class Obstacles {
  readonly #deps: ObstaclesDeps;
  /** The time of the block that this node last rejected as too far in the future, in seconds since the epoch. */
  #refusedTime = 0;

  constructor(deps: ObstaclesDeps) {
    this.#deps = deps;
  }

  /** Records that a peer offered a block whose time is too far ahead of this node's clock. */
  noteFutureBlock(time: number): void {
    this.#refusedTime = time;
  }

  /** Why this node's member does not vote, and what it waits for. */
  get problem(): string | undefined {
    if (this.#deps.gate.member === undefined) return undefined;
    return this.#ownObstacles()[0]?.text;
  }

  /** All obstacles, most serious first. The list is empty while blocks become final in time. */
  get all(): Obstacle[] {
    const own = [...this.#ownObstacles(), ...this.#futureBlock()];
    return this.#deps.voting.isOverdue ? [...own, ...this.#whyOverdue(own.length > 0)] : own;
  }

  /** One sentence that says whether the tip is final, and which members are missing. */
  get summary(): string {
    const { chain, voting } = this.#deps;
    if (voting.contradiction !== undefined) return 'the log is split: two final blocks contradict each other';
    const reasons = [...new Set(this.#summarised().map(({ text }) => text))].join('; ');
    const block = `block ${count(chain.tip.height)}`;
    if (voting.isTipFinal) return reasons === '' ? `${block} is final` : `${block} is final; ${reasons}`;
    return reasons === '' ? `${block} is not final` : `${block} is not final: ${reasons}`;
  }

  /** Whether the tip is not final, and the summary names a cause. */
  get isTipHeldUp(): boolean {
    const { voting } = this.#deps;
    return voting.contradiction === undefined && !voting.isTipFinal && this.#summarised().length > 0;
  }

  #summarised(): Obstacle[] {
    return [...this.all, ...this.#missingBlock(), ...this.#deps.presence.obstacles()];
  }

  #ownObstacles(): Obstacle[] {
    const { gate, rebuild, voting } = this.#deps;
    const { member, diskFailure } = gate;
    const obstacles: Obstacle[] = [];
    if (voting.contradiction !== undefined) {
      const effect = member === undefined ? 'serves no proofs' : 'casts no votes and serves no proofs';
      obstacles.push({ reason: 'contradiction', text: `the log is split, so this node ${effect}: ${RUNBOOK}` });
    }
    if (diskFailure !== undefined) {
      const effect = member === undefined ? 'this node cannot record final blocks' : `${member} does not vote`;
      obstacles.push({ reason: 'disk', text: `${effect}: ${diskFailure}. It resumes when the disk works again` });
    }
    const gap = rebuild.problem;
    if (gap !== undefined) obstacles.push({ reason: 'record', text: gap });
    const { roundSupply } = voting;
    if (roundSupply !== 'available') obstacles.push({ reason: 'rounds', text: ROUND_PROBLEMS[roundSupply] });
    return obstacles;
  }

  /**
   * Reports a block dated in the future. No node can mine on that block until its time arrives, so it is an obstacle
   * even if the tip is final.
   */
  #futureBlock(): Obstacle[] {
    const { chain, voting } = this.#deps;
    const block = chain.branches.fromFuture;
    if (block !== undefined) {
      const name = `${chain.isFinal(block) ? 'final block' : 'block'} ${count(block.height)}`;
      return [this.#fromFuture(name, block.time)];
    }
    const isRefused = this.#refusedTime > nowSeconds(this.#deps.clock) + chain.params.maxFutureSeconds;
    if (voting.missingBlock === undefined || !isRefused) return [];
    return [this.#fromFuture('a block that the other members follow', this.#refusedTime)];
  }

  #fromFuture(block: string, time: number): Obstacle {
    const date = `${new Date(time * 1000).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
    const advice = `If the clock of this node is wrong, set it; otherwise ${RUNBOOK}`;
    return {
      reason: 'future-block',
      text: `${block} is from the future (${date}), so the chain cannot grow. ${advice}`,
    };
  }

  #missingBlock(): Obstacle[] {
    const hash = this.#deps.voting.missingBlock;
    if (hash === undefined) return [];
    const advice = `. If all members were restored from older backups, nobody has it: ${RUNBOOK}`;
    const text = `this node lacks block ${hash}, which the members have voted for`;
    return [{ reason: 'missing-block', text: this.#deps.voting.isOverdue ? text + advice : text }];
  }

  /** @param isExplained whether an obstacle on this node already explains the delay. */
  #whyOverdue(isExplained: boolean): Obstacle[] {
    const { gate, rebuild, presence, voting } = this.#deps;
    const missing = this.#missingBlock();
    const obstacles = [...missing, ...presence.obstacles()];
    if (isExplained || missing.length > 0) return obstacles;
    if (!rebuild.isComplete && gate.member !== undefined) {
      return [{ reason: 'record', text: `${gate.member} votes once another member has responded` }, ...obstacles];
    }
    const silent = presence
      .members()
      .filter(({ name, missingSince }) => missingSince === null && !voting.hasVotedSinceFinal(name))
      .map(({ name }) => name);
    if (silent.length > 0) {
      obstacles.push({ reason: 'votes', text: `${list(silent)} ${silent.length === 1 ? 'has' : 'have'} not voted` });
    }
    if (obstacles.length > 0) return obstacles;
    return [{ reason: 'votes', text: 'all members vote, but no quorum has agreed on one block yet' }];
  }
}
