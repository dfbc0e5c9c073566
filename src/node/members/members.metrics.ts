import { Inject, Injectable } from '@nestjs/common';
import { Gauge, type Registry } from 'prom-client';
import { quorumOf } from '../../consensus/finality.js';
import { ChainService } from '../core/chain/chain.service.js';
import type { Clock } from '../base/common/clock.js';
import { mirrorGauge } from '../base/common/mirror-metrics.js';
import { CLOCK, REGISTRY } from '../base/common/injection-keys.js';
import { OBSTACLE_REASONS } from './members-schemas.js';
import { MembersService } from './members.service.js';

/** Exports metrics about members and finality. A network without members has none of these series. */
@Injectable()
export class MembersMetrics {
  constructor(
    @Inject(REGISTRY) registry: Registry,
    @Inject(CLOCK) clock: Clock,
    chain: ChainService,
    members: MembersService,
  ) {
    const { membership } = members;
    if (membership === undefined) return;
    const finalHeight = (): number => membership.parts.voting.finalBlock.height;
    const gauge = (name: string, help: string, read: () => number): void => mirrorGauge(registry, name, help, read);
    gauge('minichain_final_height', 'Height of the highest final block.', finalHeight);
    gauge('minichain_not_final_seconds', 'Age of the oldest block that is not final; 0 if all are.', () => {
      const oldest = chain.nodeAt(finalHeight() + 1);
      const receivedMs = oldest && chain.receivedMs(oldest);
      return receivedMs === undefined ? 0 : Math.max(0, clock.nowMs() - receivedMs) / 1000;
    });
    const alarms = 'Members that broke the rules, and final blocks that contradict each other, since the start.';
    gauge('minichain_members_alarms', alarms, () => members.alarms.length);
    const version = 'Version of the member list in force; 0 while the list is not in the log.';
    gauge('minichain_members_list_version', version, () => membership.version.number);
    const quorum = 'Number of members whose votes make a block final.';
    gauge('minichain_members_quorum', quorum, () => quorumOf(membership.version.members.length));
    const ruleOn = "1 while members prepare only the proposer's block; 0 while chain work decides what they vote for.";
    gauge('minichain_proposer_rule_on', ruleOn, () => Number(membership.ruleSwitch.isOn));
    new Gauge({
      name: 'minichain_member_voting',
      help: "1 while this node's member can vote, otherwise 0. A follower has no such series.",
      labelNames: ['member'],
      registers: [registry],
      collect() {
        this.reset();
        const own = members.members().find(({ isOwn }) => isOwn);
        if (own !== undefined) this.set({ member: own.name }, Number(members.problem === undefined));
      },
    });
    new Gauge({
      name: 'minichain_member_missing',
      help: '1 while this node hears nothing from the member.',
      labelNames: ['member'],
      registers: [registry],
      collect() {
        this.reset();
        for (const { name, missingSince } of members.members()) {
          this.set({ member: name }, Number(missingSince !== null));
        }
      },
    });
    new Gauge({
      name: 'minichain_member_mining',
      help: "1 for the member that mines everybody's entries, as far as this node knows.",
      labelNames: ['member'],
      registers: [registry],
      collect() {
        this.reset();
        for (const member of membership.parts.voters.names) {
          this.set({ member }, Number(member === members.miningMember));
        }
      },
    });
    new Gauge({
      name: 'minichain_finality_obstacle',
      help: '1 while this reason keeps blocks from becoming final here, or the member of this node from voting.',
      labelNames: ['reason'],
      registers: [registry],
      collect() {
        const present = new Set(membership.parts.obstacles.all.map(({ reason }) => reason));
        for (const reason of OBSTACLE_REASONS) this.set({ reason }, Number(present.has(reason)));
      },
    });
  }
}
