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

/** One series of a labelled metric. A sample without a value is left out. */
export type Sample = readonly [labels: Record<string, string | number>, value: number | boolean | null | undefined];

/** Registers a labelled gauge that has exactly the series that `read` returns at each scrape. */
export function mirrorGauges(
  registry: Registry,
  name: string,
  help: string,
  labelNames: string[],
  read: () => Sample[],
): void {
  new Gauge({
    name,
    help,
    labelNames,
    registers: [registry],
    collect() {
      this.reset();
      for (const [labels, value = null] of read()) if (value !== null) this.set(labels, Number(value));
    },
  });
}
