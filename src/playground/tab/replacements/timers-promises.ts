// Replaces node:timers/promises.
export const setTimeout = (ms: number): Promise<void> => new Promise((resolve) => globalThis.setTimeout(resolve, ms));
export const setImmediate = (): Promise<void> => new Promise((resolve) => globalThis.setImmediate(resolve));
