import { Inject, Injectable } from '@nestjs/common';
import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { LogOutput } from '../../base/common/logging/logger.js';
import { mirrorCounter, mirrorGauge, mirrorGauges } from '../../base/common/mirror-metrics.js';
import { LOG_OUTPUT, REGISTRY } from '../../base/common/injection-keys.js';
import { VERSION } from '../../../common/version.js';
import { HealthService } from './health.service.js';
import { registerProcessMetrics } from './process-metrics.js';

/** The counters of a slot pool (connections or long responses) that are read at each scrape. */
export interface SlotReadings {
  readonly size: number;
  /** Number of evictions since start-up. */
  readonly evicted: number;
  /** Number of refusals since start-up. */
  readonly refused: number;
}

/** Metrics of the process, its health, its log, its connections and its REST server. */
@Injectable()
export class OpsMetrics {
  #connections: Readonly<Record<string, SlotReadings>> = {};
  #longAnswers: SlotReadings = { size: 0, refused: 0, evicted: 0 };
  readonly #requestSeconds: Histogram<'method' | 'route' | 'status'>;

  constructor(@Inject(REGISTRY) registry: Registry, @Inject(LOG_OUTPUT) log: LogOutput, health: HealthService) {
    registerProcessMetrics(registry);
    new Gauge({
      name: 'minichain_build_info',
      help: 'Always 1; the labels say which minichain runs on which Node.js.',
      labelNames: ['version', 'nodejs'],
      registers: [registry],
    }).set({ version: VERSION, nodejs: process.version }, 1);
    mirrorCounter(
      registry,
      'minichain_log_lines_dropped_total',
      'Log lines dropped because standard output did not accept them.',
      () => log.linesDropped,
    );
    mirrorGauge(
      registry,
      'minichain_health_warnings',
      'Warnings that /health/ready lists, such as an expiring certificate.',
      () => health.warnings().length,
    );
    this.#registerConnections(registry);
    this.#registerLongAnswers(registry);
    this.#requestSeconds = new Histogram({
      name: 'minichain_http_request_duration_seconds',
      help: 'Time from the first byte of a REST request to the last byte of its response.',
      labelNames: ['method', 'route', 'status'],
      buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
      registers: [registry],
    });
  }

  /** Sets the sources of the connection metrics, by server name. */
  watchConnections(connections: Readonly<Record<string, SlotReadings>>): void {
    this.#connections = connections;
  }

  /** Sets the source of the metrics of long responses. */
  watchLongAnswers(answers: SlotReadings): void {
    this.#longAnswers = answers;
  }

  #registerLongAnswers(registry: Registry): void {
    const read = (): SlotReadings => this.#longAnswers;
    mirrorGauge(
      registry,
      'minichain_long_answers',
      'REST responses of more than 64 KiB that are being sent.',
      () => read().size,
    );
    mirrorCounter(
      registry,
      'minichain_long_answers_refused_total',
      'Requests rejected with 503 because the limit on concurrent long responses was reached.',
      () => read().refused,
    );
    mirrorCounter(
      registry,
      'minichain_long_answers_ended_total',
      'Long responses aborted because the client did not read them.',
      () => read().evicted,
    );
  }

  #registerConnections(registry: Registry): void {
    const all = (): [string, SlotReadings][] => Object.entries(this.#connections);
    const open = 'Open TCP connections, by server: rest, rpc, room (the phones of a class), or peers (gRPC).';
    mirrorGauges(registry, 'minichain_open_connections', open, ['server'], () =>
      all().map(([server, { size }]) => [{ server }, size]),
    );
    const total = (field: 'evicted' | 'refused', name: string, help: string): Counter =>
      new Counter({
        name,
        help,
        labelNames: ['server'],
        registers: [registry],
        collect() {
          this.reset();
          for (const [server, readings] of all()) this.inc({ server }, readings[field]);
        },
      });
    const evicted = 'Idle or stalled connections that were closed to admit a new one, by server.';
    total('evicted', 'minichain_connections_evicted_total', evicted);
    const refused = 'New connections refused because of the connection limits, by server.';
    total('refused', 'minichain_connections_refused_total', refused);
  }

  /**
   * Records the duration of a request. `route` must be the pattern (/blocks/:id). It becomes a metric label, so it must
   * never be the actual path, which callers control.
   */
  observeRequest(method: string, route: string, status: number, seconds: number): void {
    this.#requestSeconds.observe({ method, route, status: String(status) }, seconds);
  }
}
