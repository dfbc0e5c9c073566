import type { BeforeApplicationShutdown, FactoryProvider, OnApplicationBootstrap, Type } from '@nestjs/common';
import { ModuleRef } from '@nestjs/core';
import { Faults } from './faults.js';

/** A provider that does work of its own while the node runs. */
export interface Service {
  start?(): void | Promise<void>;
  /** Also called if the node failed before this service had started. The database is still open. */
  stop?(): void | Promise<void>;
}

/**
 * Starts services in the given order, and stops them in reverse. The services do not use Nest's hooks themselves,
 * because Nest orders hooks by each module's depth in the import graph, which any new import can change.
 */
export class Lifecycle implements OnApplicationBootstrap, BeforeApplicationShutdown {
  constructor(
    private readonly order: readonly Type<Service>[],
    private readonly modules: ModuleRef,
    private readonly faults: Faults,
  ) {}

  static of(order: readonly Type<Service>[]): FactoryProvider<Lifecycle> {
    const useFactory = (modules: ModuleRef, faults: Faults): Lifecycle => new Lifecycle(order, modules, faults);
    return { provide: Lifecycle, useFactory, inject: [ModuleRef, Faults] };
  }

  async onApplicationBootstrap(): Promise<void> {
    for (const service of this.#services) await service.start?.();
  }

  async beforeApplicationShutdown(): Promise<void> {
    for (const service of this.#services.toReversed()) {
      try {
        await service.stop?.();
      } catch (error) {
        // The remaining services may still have data to save.
        this.faults.report(error as Error);
      }
    }
  }

  get #services(): Service[] {
    return this.order.map((type) => this.modules.get(type, { strict: false }));
  }
}
