// The stored tip may have been chosen under rules that this process does not have, such as a limit of the lab or a
// smaller max_reorg_depth. A node without members therefore chooses again when it starts. A tie keeps the stored tip.
// Without a rule of its own, the node compares only the tips that have at least as much work. With one, it must read
// old blocks, and does that in steps. Meanwhile it responds to requests, but does not mine and has no peers.
import { Inject, Injectable } from '@nestjs/common';
import type { Clock } from '../../../base/common/time/clock.js';
import { Faults } from '../../../base/common/faults.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import type { Service } from '../../../base/common/lifecycle.js';
import { SteppedJob } from '../../../base/common/time/stepped-job.js';
import { ChainService } from '../chain.service.js';
import type { OwnRule } from './own-rule.js';

const STEP_MS = 20;
const RETRY_MS = 5_000;

@Injectable()
export class StartingTip implements Service {
  /** Set these before the node starts. */
  ownRules: readonly OwnRule[] = [];
  readonly #job: SteppedJob;

  constructor(
    private readonly chain: ChainService,
    @Inject(CLOCK) clock: Clock,
    faults: Faults,
  ) {
    this.#job = new SteppedJob({
      clock,
      isDue: () => chain.branches.isChoosing,
      step: () => chain.branches.continueChoice(STEP_MS),
      fault: faults.report,
      retryMs: RETRY_MS,
    });
  }

  start(): void {
    const { branches, finalBlock, reports } = this.chain;
    if (finalBlock !== null) return;
    branches.beginChoice(this.ownRules);
    this.#job.now();
    if (branches.isChoosing)
      reports.log.info('Choosing among the stored branches before mining and connecting to peers');
  }

  stop(): void {
    this.#job.cancel();
  }
}
