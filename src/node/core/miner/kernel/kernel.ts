// Faster forms of the loop in ../nonce-loop.ts, which is the fallback. Mining threads load this file outside the
// bundle; see hashing/hash-worker.ts before adding an import.
import { readFileSync } from 'node:fs';
import { findNonce } from '../nonce-loop.ts';

/** The hash implementation: WebAssembly with eight nonces in SIMD lanes, scalar WebAssembly, or node:crypto. */
export type KernelKind = 'simd' | 'scalar' | 'crypto';

/** Tries the nonces of one header in the calling thread. Not reentrant, and it does not yield. */
export interface Kernel {
  /** Sets the header (80 bytes; its nonce is ignored) and the target (32 bytes, little endian). */
  setJob(header: Uint8Array, target: Uint8Array): void;
  /** Offset of the first nonce in start..start+count-1 (modulo 2^32) that meets the target, or -1. `count` < 2^31. */
  scan(start: number, count: number): number;
}

/** Everything needed to create kernels of one kind. It can be posted to another thread. */
export interface KernelSource {
  readonly kind: KernelKind;
  /** The compiled kernel; none for `crypto`. */
  readonly module?: object;
}

/** The exports of kernel/assembly/scan.ts. */
interface KernelExports {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly HEADER: { readonly value: number };
  readonly TARGET: { readonly value: number };
  setJob(): void;
  scan(start: number, count: number): number;
}

/** The part of the WebAssembly API that this file uses. Only the DOM types declare this API; @types/node does not. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: unknown };
};

/**
 * Compiles the kernel of this kind or, by default, the fastest one that this machine and build can run.
 * @throws Error if the requested kind is unavailable: no WebAssembly (`--jitless`), no SIMD, or not built.
 */
export function loadKernel(kind?: KernelKind): KernelSource {
  if (kind !== undefined) return compile(kind);
  for (const candidate of ['simd', 'scalar'] as const) {
    try {
      return compile(candidate);
    } catch {
      // Fall back to the next slower kernel. The last one, node:crypto, cannot fail.
    }
  }
  return { kind: 'crypto' };
}

function compile(kind: KernelKind): KernelSource {
  if (kind === 'crypto') return { kind };
  const bytes = readFileSync(new URL(`./generated/scan-${kind}.wasm`, import.meta.url));
  return { kind, module: new WebAssembly.Module(bytes) };
}

export function createKernel({ module }: KernelSource): Kernel {
  return module === undefined ? createCryptoKernel() : createWasmKernel(module);
}

function createWasmKernel(module: object): Kernel {
  const exports = new WebAssembly.Instance(module).exports as KernelExports;
  const memory = new Uint8Array(exports.memory.buffer);
  const headerAt = exports.HEADER.value;
  const targetAt = exports.TARGET.value;
  return {
    setJob(header, target) {
      memory.set(header, headerAt);
      memory.set(target, targetAt);
      exports.setJob();
    },
    scan: (start, count) => exports.scan(start, count),
  };
}

function createCryptoKernel(): Kernel {
  const header = Buffer.alloc(80);
  const target = Buffer.alloc(32);
  return {
    setJob(jobHeader, jobTarget) {
      header.set(jobHeader);
      target.set(jobTarget);
    },
    scan(start, count) {
      const nonce = findNonce(header, target, start, count);
      return nonce === undefined ? -1 : nonce - start;
    },
  };
}
