import type { Provider } from '@nestjs/common';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK, LOGGER } from '../../../base/common/injection-keys.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';

/** The key of the logger whose lines have `module: 'peers'`. */
export const PEERS_LOG = Symbol('PeersLog');

export const logProviders: readonly Provider[] = [
  { provide: PEERS_LOG, useFactory: (logger: Logger) => logger.child({ module: 'peers' }), inject: [LOGGER] },
  {
    provide: LogLimiter,
    useFactory: (log: Logger, clock: Clock) => new LogLimiter(log, clock),
    inject: [PEERS_LOG, CLOCK],
  },
];
