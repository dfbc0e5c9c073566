// Tells a keeper whether another node's container runs, without the lab. Each keeper listens on a socket in the volume
// `lab`. The system accepts connections even for a paused container, and none once the container has ended in any way.
// The keeper imports this file, so it may import only types from the rest of the program.
import { once } from 'node:events';
import { globSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

export async function isAnyKeeperIn(directory: string): Promise<boolean> {
  const probes = globSync(join(directory, 'keeper-*.sock')).map(async (path) => {
    const socket = connect(path);
    await once(socket, 'connect');
    socket.destroy();
  });
  return (await Promise.allSettled(probes)).some(({ status }) => status === 'fulfilled');
}

export function showPresence(directory: string, nodeId: string): void {
  const path = join(directory, `keeper-${nodeId}.sock`);
  rmSync(path, { force: true });
  // On a full disk, the node must still run. Another one that starts then moves all nodes to the first chain.
  createServer((socket) => socket.destroy())
    .on('error', () => undefined)
    .listen(path);
}
