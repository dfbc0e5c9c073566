import { setFlagsFromString } from 'node:v8';

/**
 * By default the heap may grow to several times of what is in use. Call this when the modules are loaded: with a flag of its
 * own, V8 refuses the compiled code that Node.js brings, and compiles each built-in module anew.
 */
export function limitHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=30');
}
