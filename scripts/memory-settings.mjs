// Settings that Node.js and glibc read only at start-up. The launcher and the cluster both start nodes with them.

/**
 * Limits V8's young generation. A node under load creates mostly short-lived objects, so this saves about a quarter of
 * its peak memory, and costs hardly any speed.
 */
export const NODE_FLAGS = ['--max-semi-space-size=4'];

/**
 * Makes glibc return freed buffers of 64 KiB or more to the system. By default glibc raises its mmap threshold when a
 * large buffer is freed, and the process then keeps the memory of its largest backlog. After a split, this saves about
 * a tenth of a member's memory.
 */
export const MALLOC_ENV = { MALLOC_MMAP_THRESHOLD_: '65536' };
