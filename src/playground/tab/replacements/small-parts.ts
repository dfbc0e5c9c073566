// Small parts of several modules of Node.js. build/modules.ts says which module exports which of them.
import type * as net from 'node:net';
import type * as os from 'node:os';
import type * as util from 'node:util';
import equal from 'fast-deep-equal/es6/index.js';
import { z } from 'zod';

type Callable = (...args: unknown[]) => unknown;

export const { performance } = globalThis;
export const fileURLToPath = (url: URL): string => url.pathname;

export const isIPv4: typeof net.isIPv4 = (text) => z.regexes.ipv4.test(text);
export const isIPv6: typeof net.isIPv6 = (text) => text.includes(':') && URL.canParse(`http://[${text}]`);
export const isIP: typeof net.isIP = (text) => (isIPv4(text) ? 4 : isIPv6(text) ? 6 : 0);
/** All peers are on loopback, which is trusted without this list. */
export class BlockList implements Pick<net.BlockList, 'addSubnet'> {
  addSubnet(): void {}
}

export const availableParallelism: typeof os.availableParallelism = () => 1;
export const hostname: typeof os.hostname = () => 'localhost';
export const totalmem: typeof os.totalmem = () => 0;

export const isDeepStrictEqual: typeof util.isDeepStrictEqual = equal;
export const inspect = Object.assign((value: unknown): string => String(value), { custom: Symbol('inspect') });
export const format: typeof util.format = (text: string, ...values: unknown[]) =>
  text.replaceAll(/%[sdj]/g, () => String(values.shift()));
export const inherits: typeof util.inherits = (child, parent) => {
  Object.setPrototypeOf((child as Callable).prototype, (parent as Callable).prototype as object);
};
export const types = {
  isProxy: (): boolean => false,
  isNativeError: (value: unknown): boolean => value instanceof Error,
  isUint8Array: (value: unknown): boolean => value instanceof Uint8Array,
};

export function promisify(call: Callable): (...args: unknown[]) => Promise<unknown> {
  return (...args) =>
    new Promise((resolve, reject) => {
      call(...args, (error: Error | null, value: unknown) => (error ? reject(error) : resolve(value)));
    });
}

/** Nothing in the tab uses an asynchronous context. */
export class AsyncResource {
  static bind = <Task>(task: Task): Task => task;
  runInAsyncScope = (task: Callable, self: unknown, ...args: unknown[]): unknown => task.apply(self, args);
  emitDestroy(): void {}
}
