// Runs the Compose file as shipped, on free ports. Only Grafana is left out, because its image is available only from
// its registry.
import { DockerComposeEnvironment, Wait } from 'testcontainers';
import { inject, onTestFinished } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import type { Forks } from '../../src/node/core/chain/rest/fork-schemas.js';
import { freePortVariables } from '../support/compose-ports.js';
import { waitFor } from '../support/wait.js';
import { imageUnderTest } from './cluster.js';
import { runShell } from './compose-project.js';

const PORTS = await freePortVariables();
export const NODE_URLS = [1, 2, 3].map((n) => `http://127.0.0.1:${PORTS[`NODE${n}_PORT`]}`);
export const PROMETHEUS_URL = `http://127.0.0.1:${PORTS['PROMETHEUS_PORT']}`;
export const [FIRST] = NODE_URLS as [string];
const SERVICES = ['node1', 'node2', 'node3', 'lab', 'prometheus', 'node'];
export const TIMEOUT_MS = 90_000;
export const POLL = { timeout: TIMEOUT_MS, interval: 250 };

export async function up(
  files: string[],
  options: { readonly scale: number; readonly variables?: Record<string, string> },
): Promise<void> {
  const environment = await new DockerComposeEnvironment('.', files)
    .withProjectName(inject('run'))
    .withProfiles('more')
    .withEnvironment({ ...commonVariables(), ...options.variables })
    .withClientOptions({
      commandOptions: ['--scale', `node=${options.scale}`],
    })
    .withWaitStrategy('lab-1', Wait.forHealthCheck())
    .withStartupTimeout(TIMEOUT_MS)
    .up(SERVICES);
  onTestFinished(async () => {
    await environment.down({ removeVolumes: true });
  });
}

export function run(commands: string): Promise<string> {
  return runShell(commands, '.', { ...commonVariables(), COMPOSE_PROJECT_NAME: inject('run') });
}

function commonVariables(): Record<string, string> {
  return { ...PORTS, MINICHAIN_IMAGE: imageUnderTest(), MINICHAIN_BLOCKCHAIN_DIFFICULTY: '3' };
}

export async function get<T>(url: string): Promise<T> {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`GET ${url}: ${response.status}`);
  return (await response.json()) as T;
}

/** Returns the number of connected peers of each of the three nodes. */
export async function connected(): Promise<number[]> {
  const responses = await Promise.all(NODE_URLS.map((url) => get<{ connected: number }>(`${url}/peers`)));
  return responses.map((response) => response.connected);
}

export async function heights(): Promise<number[]> {
  return Promise.all(NODE_URLS.map(async (url) => (await get<Status>(`${url}/status`)).height));
}

/** Several nodes may find a block for one entry. They end such a tie with an empty block, seconds later. */
export async function heightWithoutTie(): Promise<number> {
  const tipWithoutTie = async (): Promise<Forks['tip'] | undefined> => {
    const trees = await Promise.all(NODE_URLS.map((url) => get<Forks>(`${url}/forks`)));
    const { tip } = trees[0]!;
    const hasRival = trees.some(({ blocks }) =>
      blocks.some((one) => one.height >= tip.height && one.hash !== tip.hash),
    );
    return !hasRival && trees.every((tree) => tree.tip.hash === tip.hash) ? tip : undefined;
  };
  return (await waitFor('the three nodes have one tip, without a rival', tipWithoutTie, TIMEOUT_MS)).height;
}

export async function post(data: string, authorization?: string): Promise<string> {
  const headers = authorization === undefined ? {} : { authorization };
  const response = await fetch(`${FIRST}/blocks`, { method: 'POST', body: JSON.stringify({ data }), headers });
  if (response.status !== 202) throw new Error(`POST /blocks: ${response.status} ${await response.text()}`);
  return ((await response.json()) as { id: string }).id;
}

export async function confirmed(id: string): Promise<void> {
  for (const url of NODE_URLS.slice(1)) {
    await waitFor(
      `the entry is in the chain of ${url}`,
      async () => (await get<{ status: string }>(`${url}/transactions/${id}`)).status === 'confirmed',
      TIMEOUT_MS,
    );
  }
}
