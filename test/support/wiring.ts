import 'reflect-metadata';
import type { InjectionToken, Provider, Type } from '@nestjs/common';
import {
  MODULE_METADATA,
  OPTIONAL_DEPS_METADATA,
  PARAMTYPES_METADATA,
  SELF_DECLARED_DEPS_METADATA,
} from '@nestjs/common/constants.js';

/**
 * Creates the providers of real modules on demand, as Nest does. Nest's own injector is asynchronous, and would need a
 * whole application for each of the many nodes in a test.
 */
export class Wiring {
  readonly #providers = new Map<InjectionToken, Provider>();
  readonly #instances: Map<InjectionToken, unknown>;

  /** @param values take the place of the providers with the same keys. */
  constructor(modules: readonly Type[], values: readonly (readonly [InjectionToken, unknown])[]) {
    this.#instances = new Map(values);
    for (const provider of modules.flatMap((module) => metadataOf<Provider>(MODULE_METADATA.PROVIDERS, module))) {
      this.#providers.set('provide' in provider ? provider.provide : provider, provider);
    }
  }

  get<T>(key: InjectionToken<T>): T {
    if (!this.#instances.has(key)) this.#instances.set(key, this.#create(key));
    return this.#instances.get(key) as T;
  }

  #create(key: InjectionToken): unknown {
    const provider = this.#providers.get(key);
    if (provider === undefined)
      throw new Error(`no provider for ${typeof key === 'function' ? key.name : String(key)}`);
    if (typeof provider === 'function') return this.#construct(provider);
    if ('useValue' in provider) return provider.useValue;
    if ('useClass' in provider) return this.#construct(provider.useClass);
    if ('useExisting' in provider) return this.get(provider.useExisting);
    const inputs = (provider.inject ?? []).map((input) =>
      typeof input === 'object' ? this.#input(input.token, input.optional) : this.get(input),
    );
    return provider.useFactory(...inputs);
  }

  #construct(type: Type): unknown {
    const injected = metadataOf<{ index: number; param: InjectionToken }>(SELF_DECLARED_DEPS_METADATA, type);
    const optional = metadataOf<number>(OPTIONAL_DEPS_METADATA, type);
    const inputs = metadataOf<InjectionToken>(PARAMTYPES_METADATA, type).map((key, position) =>
      this.#input(injected.find(({ index }) => index === position)?.param ?? key, optional.includes(position)),
    );
    return new type(...inputs);
  }

  #input(key: InjectionToken, isOptional: boolean): unknown {
    return isOptional && !this.#instances.has(key) && !this.#providers.has(key) ? undefined : this.get(key);
  }
}

function metadataOf<T>(name: string, target: Type): T[] {
  return (Reflect.getMetadata(name, target) as T[] | undefined) ?? [];
}
