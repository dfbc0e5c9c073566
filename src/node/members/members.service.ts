import { Inject, Injectable, type BeforeApplicationShutdown, type OnApplicationBootstrap } from '@nestjs/common';
import type { BlockNode } from '../../consensus/block-tree.js';
import { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../common/clock.js';
import { EventHub, type EventSource } from '../common/event-hub.js';
import { Faults } from '../common/faults.js';
import { HttpProblem } from '../common/http-problem.js';
import type { Logger } from '../common/logger.js';
import { CLOCK, LOGGER, NODE_CONFIG } from '../common/tokens.js';
import type { NodeConfig } from '../config/node-config.js';
import { DATABASE } from '../storage/database-token.js';
import type { Database } from '../storage/database.js';
import { assembleMembers, type MemberParts } from './assemble-members.js';
import type { MemberView } from './members-schemas.js';
import type { MembersEventMap } from './members.events.js';
import type { Voters } from './voters.js';

/** The members of the network as other modules see them. Without a member list nothing votes, and work alone decides. */
@Injectable()
export class MembersService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly events: EventSource<MembersEventMap>;
  /** Undefined in a network without members. */
  readonly parts: MemberParts | undefined;

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    @Inject(CLOCK) clock: Clock,
    @Inject(LOGGER) logger: Logger,
    faults: Faults,
    chain: ChainService,
    @Inject(DATABASE) database: Database,
  ) {
    const events = new EventHub<MembersEventMap>(faults.report);
    const log = logger.child({ module: 'members' });
    const { list } = config.members;
    this.events = events;
    this.parts = list && assembleMembers(list.file.lines, { chain, clock, config, database, events, faults, log });
  }

  get voters(): Voters | undefined {
    return this.parts?.voters;
  }

  /** The highest final block. */
  get finalBlock(): BlockNode | undefined {
    return this.parts?.voting.finalBlock;
  }

  /** Do the members follow a block that this node still has to fetch? */
  get lacksBlocks(): boolean {
    return this.parts?.voting.missingBlock !== undefined;
  }

  get alarms(): readonly string[] {
    return this.parts?.alarms.all ?? [];
  }

  /** Why this node's member does not vote, and what to do. */
  get problem(): string | undefined {
    return this.parts?.obstacles.problem;
  }

  /** One sentence on whether the tip is final, and who is missing. */
  get summary(): string | undefined {
    return this.parts?.obstacles.summary;
  }

  /** All alarms and obstacles, for health checks. */
  get warnings(): string[] {
    const obstacles = this.parts?.obstacles.all.map(({ text }) => text) ?? [];
    return [...this.alarms, ...obstacles].map((text) => `members: ${text}`);
  }

  /** @throws HttpProblem 409 `log-split` after a contradiction, because this node may be on the losing branch. */
  checkNotSplit(): void {
    if (this.parts?.voting.contradiction === undefined) return;
    const detail =
      'two final blocks contradict each other, so this node serves no proofs until the members have decided';
    throw new HttpProblem(409, 'log-split', detail);
  }

  members(): MemberView[] {
    if (this.parts === undefined) return [];
    const { rollCall, voting } = this.parts;
    return rollCall.members().map((member) => ({
      ...member,
      evidence: voting.evidenceAgainst(member.name)?.slice() ?? null,
    }));
  }

  onApplicationBootstrap(): void {
    this.parts?.voting.start();
  }

  beforeApplicationShutdown(): void {
    this.parts?.voting.stop();
  }
}
