import { Inject, Injectable } from '@nestjs/common';
import { Gauge, type Registry } from 'prom-client';
import { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../common/clock.js';
import { mirrorGauge } from '../common/mirror-metrics.js';
import { CLOCK, REGISTRY } from '../common/tokens.js';
import { MembersService } from './members.service.js';

/** There are no such series in a network without members. */
@Injectable()
export class MembersMetrics {
  constructor(
    @Inject(REGISTRY) registry: Registry,
    @Inject(CLOCK) clock: Clock,
    chain: ChainService,
    members: MembersService,
  ) {
    if (members.parts === undefined) return;
    const { voting } = members.parts;
    const gauge = (name: string, help: string, read: () => number): void => mirrorGauge(registry, name, help, read);
    gauge('minichain_final_height', 'Height of the highest final block.', () => voting.finalBlock.height);
    gauge('minichain_not_final_seconds', 'Time since the oldest block came that is not final; 0 if all are.', () => {
      const oldest = chain.nodeAt(voting.finalBlock.height + 1);
      const receivedMs = oldest && chain.receivedMs(oldest);
      return receivedMs === undefined ? 0 : Math.max(0, clock.nowMs() - receivedMs) / 1000;
    });
    const alarms = 'Members that broke the rules, and final blocks that contradict each other, since the start.';
    gauge('minichain_members_alarms', alarms, () => members.alarms.length);
    new Gauge({
      name: 'minichain_member_missing',
      help: '1 while this node gets no answer from the member.',
      labelNames: ['member'],
      registers: [registry],
      collect() {
        for (const { name, missingSince } of members.members())
          this.set({ member: name }, Number(missingSince !== null));
      },
    });
  }
}
