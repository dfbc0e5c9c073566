import { setTimeout as sleep } from 'node:timers/promises';
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import { askCluster, isListening } from '../control-socket.js';

/** The interval of the image's health check, and the time that one check may need. */
const HEALTH_CHECK_MS = 7_000;

/**
 * Compose's service `wake`, which runs once at each `docker compose up`. The container of a node that the lab has killed
 * or paused is still up, so Compose itself would leave that node down.
 * @throws CliError if a node does not come back.
 */
export async function wakeNodes(controlPath: string, { stdout }: Terminal): Promise<void> {
  if (!(await isListening(controlPath))) return;
  const woken = await askCluster(controlPath, { command: 'wake' }).catch(async (error: unknown) => {
    if (await isListening(controlPath)) throw error;
    // The lab has ended in the meantime, so each container brings its own node back.
    return [];
  });
  for (const { nodeId } of woken) stdout.write(`${nodeId} runs again\n`);
  // `up --wait` fails if Docker still regards a container as unhealthy.
  if (woken.length > 0) await sleep(HEALTH_CHECK_MS);
}
