import { createServer } from 'node:net';

/**
 * The ports that test nodes listen on. They are below the ephemeral ports, which start at 32,768 on Linux. A restarted
 * node therefore never finds its port taken by an outgoing connection. Together with the rows, they are also above the
 * ports that `minichain play` and `minichain assignment` choose.
 */
const PORTS = { min: 14_000, count: 18_000 };
/**
 * The ports are divided into this many shares. Each Vitest worker uses its own share, so that concurrent test files
 * never pick the same port.
 */
const PARTS = 16;
const OWN_PART = Number(process.env['VITEST_POOL_ID'] ?? 0) % PARTS;
export const ROW_LENGTH = 24;
const ROWS_PER_PART = 4;
const REMEMBERED_PORTS = 1_000;
const usedPorts = new Set<number>();

/** Returns a port on 127.0.0.1 that was free a moment ago. No port is returned again soon. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = PORTS.min + PARTS * Math.floor((Math.random() * PORTS.count) / PARTS) + OWN_PART;
    if (usedPorts.has(port)) continue;
    // Reserve the port before awaiting, because other calls may run in the meantime.
    usedPorts.add(port);
    // A worker can run many test files, which together would use up its share.
    if (usedPorts.size > REMEMBERED_PORTS) usedPorts.delete(usedPorts.values().next().value!);
    if (await isFree(port)) return port;
  }
}

/**
 * Returns the first of `ROW_LENGTH` consecutive free ports, for a cluster that adds nodes on the ports after its own.
 * The rows lie below the single ports, and each Vitest worker has its own.
 */
export async function freeRow(): Promise<number> {
  for (;;) {
    const row = PARTS * Math.floor(Math.random() * ROWS_PER_PART) + OWN_PART;
    const first = PORTS.min - (row + 1) * ROW_LENGTH;
    const areFree = await Promise.all(Array.from({ length: ROW_LENGTH }, (_, i) => isFree(first + i)));
    if (areFree.every(Boolean)) return first;
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolveFree) => {
    const server = createServer().once('error', () => resolveFree(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolveFree(true)));
  });
}
