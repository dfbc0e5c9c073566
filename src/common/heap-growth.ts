import { setFlagsFromString } from 'node:v8';

/**
 * Limits heap growth. By default V8 lets the heap grow to several times the live data. Call this only after the modules
 * are loaded. Once a V8 flag has changed, V8 rejects Node's precompiled code, so each built-in module that is loaded
 * later must be compiled again.
 */
export function limitHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=30');
}
