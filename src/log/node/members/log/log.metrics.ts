import { Inject, Injectable } from '@nestjs/common';
import { Gauge, type Registry } from 'prom-client';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import { mirrorGauge } from '../../../../node/base/common/mirror-metrics.js';
import { CLOCK, REGISTRY } from '../../../../node/base/common/injection-keys.js';
import { LogService } from './log.service.js';
import type { SignedTime } from './log.store.js';

/** Exports metrics about signed checkpoints. */
@Injectable()
export class LogMetrics {
  constructor(@Inject(REGISTRY) registry: Registry, @Inject(CLOCK) clock: Clock, { signedLog }: LogService) {
    const { log } = signedLog;
    const newest = (): SignedTime | undefined => log.store.signedTimeUpTo(log.size);
    const height = 'Height of the last block in the newest checkpoint that a quorum has signed; 0 if there is none.';
    mirrorGauge(registry, 'minichain_checkpoint_height', height, () => {
      const checkpoint = newest();
      return checkpoint === undefined ? 0 : log.heightOf(checkpoint.size - 1);
    });
    new Gauge({
      name: 'minichain_checkpoint_age_seconds',
      help: 'Time since a quorum signed the newest checkpoint; absent before the first one. It grows while the log is idle.',
      registers: [registry],
      collect() {
        const checkpoint = newest();
        if (checkpoint === undefined) this.remove();
        else this.set(Math.max(0, clock.nowMs() / 1000 - checkpoint.time));
      },
    });
  }
}
