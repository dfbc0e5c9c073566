import type { Provider } from '@nestjs/common';
import { APP_FILTER, APP_PIPE } from '@nestjs/core';
import type { Registry } from 'prom-client';
import type { Clock } from '../../base/common/time/clock.js';
import { LogLimiter } from '../../base/common/logging/log-limiter.js';
import type { Logger } from '../../base/common/logging/logger.js';
import { CLOCK, LOGGER, NODE_CONFIG, REGISTRY } from '../../base/common/injection-keys.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { HealthService } from '../ops/health.service.js';
import { HTTP_SERVER, type HttpServer } from './http.js';
import { ProblemFilter } from './problem-filter.js';
import { RefusedBatches } from './refused-batches.js';
import { ValidationPipe } from './validation.js';

/** The exception filter and the validation pipe that apply to every REST route. */
export const restEnhancers: readonly Provider[] = [
  {
    provide: APP_FILTER,
    useFactory: createProblemFilter,
    inject: [NODE_CONFIG, HTTP_SERVER, LOGGER, CLOCK, HealthService, REGISTRY],
  },
  { provide: APP_PIPE, useFactory: () => new ValidationPipe() },
];

function createProblemFilter(
  config: NodeConfig,
  { routes }: HttpServer,
  logger: Logger,
  clock: Clock,
  health: HealthService,
  registry: Registry,
): ProblemFilter {
  const log = new LogLimiter(logger.child({ module: 'http' }), clock);
  const batches = new RefusedBatches(log, registry);
  return new ProblemFilter({
    bodyLimitBytes: config.http.bodyLimitBytes,
    methodsOf: (path) => routes.methodsOf(path),
    log,
    onRefusal: (request, refusal) => batches.note(request, refusal),
    onFault: (error) => {
      if (isStorageFault(error)) health.reportFault(error);
    },
  });
}

function isStorageFault(error: unknown): error is Error {
  return error instanceof Error && 'code' in error && String(error.code).startsWith('SQLITE_');
}
