import { setFlagsFromString } from 'node:v8';

/**
 * Limits heap growth. By default V8 lets the heap grow to several times the live data. Call this after the modules are
 * loaded: once a flag has changed, V8 rejects Node's precompiled code and compiles each built-in module again.
 */
export function limitHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=30');
}
