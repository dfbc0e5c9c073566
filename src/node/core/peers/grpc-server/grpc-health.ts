import { status, type Server } from '@grpc/grpc-js';
import {
  HealthCheckResponse_ServingStatus as ServingStatus,
  HealthService,
  type HealthServer,
} from '../generated/grpc/health/v1/health.js';

/** Reports the node's readiness, immediately and on every change. */
export interface Readiness {
  onChange(listener: (isReady: boolean) => void): void;
}

/**
 * Adds the standard grpc.health.v1.Health service to a server. It reports SERVING for the whole server ('') and for
 * `services` while the node is ready.
 */
export function addGrpcHealth(server: Server, readiness: Readiness, services: readonly string[]): void {
  const known = new Set(['', ...services]);
  const watchers = new Set<(status: ServingStatus) => void>();
  let current = ServingStatus.NOT_SERVING;
  readiness.onChange((isReady) => {
    current = isReady ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    for (const notify of watchers) notify(current);
  });
  const health: HealthServer = {
    check({ request: { service } }, answer) {
      if (known.has(service)) answer(null, { status: current });
      else answer({ code: status.NOT_FOUND, details: `this server has no service "${service}"` });
    },
    watch(call) {
      if (!known.has(call.request.service)) {
        call.write({ status: ServingStatus.SERVICE_UNKNOWN });
        return;
      }
      const notify = (status: ServingStatus): void => void call.write({ status });
      watchers.add(notify);
      call.on('cancelled', () => watchers.delete(notify));
      notify(current);
    },
  };
  server.addService(HealthService, health);
}
