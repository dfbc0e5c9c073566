import { Counter, Gauge, type Registry } from 'prom-client';

/** Registers an unlabelled gauge that calls `read` at each scrape. The value must be in the unit given in the name. */
export function mirrorGauge(registry: Registry, name: string, help: string, read: () => number): void {
  new Gauge({
    name,
    help,
    registers: [registry],
    collect() {
      this.set(read());
    },
  });
}

/** Like mirrorGauge, but registers a counter. `read` returns the total since start-up. */
export function mirrorCounter(registry: Registry, name: string, help: string, read: () => number): void {
  new Counter({
    name,
    help,
    registers: [registry],
    collect() {
      this.reset();
      this.inc(read());
    },
  });
}
