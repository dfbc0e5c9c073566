import { Inject, Injectable } from '@nestjs/common';
import { Counter, type Registry } from 'prom-client';
import { quorumOf } from '../../consensus/membership/finality.js';
import { mirrorGauge, mirrorGauges, type Sample } from '../../../node/base/common/mirror-metrics.js';
import { REGISTRY } from '../../../node/base/common/injection-keys.js';
import { LOG_STATES, MEMBER_CONDITIONS, OBSTACLE_REASONS, type MemberView } from './members-schemas.js';
import { MembersService } from './members.service.js';

/** Exports metrics about members and finality. */
@Injectable()
export class MembersMetrics {
  constructor(@Inject(REGISTRY) registry: Registry, members: MembersService) {
    const { membership } = members;
    const gauge = (name: string, help: string, read: () => number): void => mirrorGauge(registry, name, help, read);
    gauge('minichain_final_height', 'Height of the highest final block.', () => members.finalBlock.height);
    gauge(
      'minichain_not_final_seconds',
      'Age of the oldest block that is not final; 0 if all are.',
      () => members.notFinalMs / 1000,
    );
    const alarms = 'Members that broke the rules, and final blocks that contradict each other, since the start.';
    gauge('minichain_members_alarms', alarms, () => members.alarms.length);
    const version = 'Version of the member list in force; 0 while the list is not in the log.';
    gauge('minichain_members_list_version', version, () => membership.version.number);
    const quorum = 'Number of members whose votes make a block final.';
    gauge('minichain_members_quorum', quorum, () => quorumOf(membership.version.members.length));
    const ruleOn = "1 while members prepare only the proposer's block; 0 while chain work decides what they vote for.";
    gauge('minichain_proposer_rule_on', ruleOn, () => Number(membership.ruleSwitch.isOn));
    const margin = 'How many more members may fail before the log stops; negative without a quorum.';
    gauge('minichain_members_margin', margin, () => members.health.margin);

    const labelled = (name: string, help: string, labelNames: string[], read: () => Sample[]): void =>
      mirrorGauges(registry, name, help, labelNames, read);
    labelled('minichain_log_state', '1 for the state of the log, as this node sees it.', ['state'], () => {
      const { health } = members;
      return LOG_STATES.map((state) => [{ state }, state === health.state]);
    });
    const obstacle =
      '1 while this reason keeps blocks from becoming final here, or the member of this node from voting.';
    labelled('minichain_finality_obstacle', obstacle, ['reason'], () => {
      const present = new Set(membership.obstacles.all.map(({ reason }) => reason));
      return OBSTACLE_REASONS.map((reason) => [{ reason }, present.has(reason)]);
    });
    labelled('minichain_member_state', "1 for the member's state, as this node sees it.", ['member', 'state'], () =>
      members
        .members()
        .flatMap((view) =>
          MEMBER_CONDITIONS.map((state): Sample => [{ member: view.name, state }, state === view.state]),
        ),
    );
    labelled(
      'minichain_member_info',
      "The release in the member's presence messages; always 1.",
      ['member', 'release'],
      () =>
        members.members().flatMap(({ name, release }): Sample[] => (release ? [[{ member: name, release }, 1]] : [])),
    );

    const perMember = (name: string, help: string, read: (member: MemberView) => Sample[1]): void =>
      labelled(name, help, ['member'], () => members.members().map((view) => [{ member: view.name }, read(view)]));
    const voting = "1 while this node's member can vote, otherwise 0. A follower has no such series.";
    perMember('minichain_member_voting', voting, ({ isOwn, state }) => (isOwn ? state === 'voting' : null));
    const missing = '1 while this node hears nothing from the member.';
    perMember('minichain_member_missing', missing, ({ state }) => state === 'unreachable');
    const mining = "1 for the member that mines everybody's entries, as far as this node knows.";
    perMember('minichain_member_mining', mining, ({ name }) => name === members.miningMember);
    const height = "The final height in the member's presence messages.";
    perMember('minichain_member_final_height', height, (view) => view.finalHeight);
    const clock = "How far the member's clock is ahead of this node's; negative if behind.";
    perMember('minichain_member_clock_ahead_seconds', clock, (view) => view.clockAheadSeconds);

    new Counter({
      name: 'minichain_member_complaint_seconds_total',
      help: "Time for which the member has complained that its own or a follower's entries are overdue.",
      labelNames: ['member', 'source'],
      registers: [registry],
      collect() {
        this.reset();
        for (const member of members.memberNames) {
          const { followerMs, ownMs } = members.complaints.timesOf(member);
          this.inc({ member, source: 'own' }, ownMs / 1000);
          this.inc({ member, source: 'follower' }, followerMs / 1000);
        }
      },
    });
  }
}
