import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { startChild } from '../support/child.js';
import { freePort } from '../support/free-port.js';
import { MINICHAIN } from '../support/launcher.js';
import { forkCommands } from '../support/manual.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

const POLL = { timeout: 60_000, interval: 100 };

interface Ports {
  readonly http: number;
  readonly p2p: number;
}

it("the three start scripts have the lab, which causes the README's fork", async () => {
  const nodes = await Promise.all([freePorts(), freePorts(), freePorts()]);
  const startOne = (ports: Ports, i: number): Promise<void> =>
    start(i + 1, ports, {
      MINICHAIN_NETWORK_BOOTSTRAP_NODES: nodes.map(({ p2p }) => `127.0.0.1:${p2p}`).join(),
      MINICHAIN_LAB_NODES: nodes.map(urlOf).join(),
    });
  await Promise.all(nodes.map(startOne));
  const statuses = (): Promise<Status[]> => Promise.all(nodes.map(statusOf));
  const heights = async (): Promise<number[]> => (await statuses()).map(({ height }) => height);
  await expect.poll(async () => (await statuses()).map(({ peers }) => peers.connected), POLL).toEqual([2, 2, 2]);
  const run = async (commands: string, node = nodes[0]): Promise<string> => {
    const env = { ...process.env, MINICHAIN_URL: urlOf(node) };
    return (await promisify(execFile)('bash', ['--norc', '-ec', commands], { env })).stdout;
  };

  const [partition, mine, heal] = forkCommands(MINICHAIN);
  await run(`${partition}\n${mine}`);
  await expect.poll(heights, POLL).toEqual([1, 3, 3]);
  await run(heal);
  await expect.poll(heights, POLL).toEqual([4, 4, 4]);
  expect(await run(`${MINICHAIN} search "hello from"`, nodes[2])).toContain('hello from node 1');
});

it('a start script with an open http_host starts its node without the lab', async () => {
  const ports = await freePorts();
  await start(1, ports, {
    MINICHAIN_NODE_HTTP_HOST: '0.0.0.0',
    MINICHAIN_NETWORK_BOOTSTRAP_NODES: `127.0.0.1:${ports.p2p}`,
    MINICHAIN_LAB_NODES: urlOf(ports),
  });
  expect((await fetch(`${urlOf(ports)}/lab`)).status).toBe(404);
});

/** Runs a start script with its own ports and data, and waits until the node responds. */
async function start(n: number, ports: Ports, variables: Record<string, string>): Promise<void> {
  const directory = removableDirectory();
  onTestFinished(() => directory.remove());
  const env = {
    ...process.env,
    MINICHAIN_NODE_HTTP_PORT: String(ports.http),
    MINICHAIN_NODE_P2P_PORT: String(ports.p2p),
    MINICHAIN_NODE_DATA_DIR: directory.path,
    ...variables,
  };
  const child = startChild(`scripts/start-node${n}.sh`, [], { env });
  await waitFor(`node-${n} responds`, () => statusOf(ports)).catch((cause: unknown) => {
    throw new Error(child.output, { cause });
  });
}

async function freePorts(): Promise<Ports> {
  return { http: await freePort(), p2p: await freePort() };
}

function urlOf({ http }: Ports): string {
  return `http://127.0.0.1:${http}`;
}

async function statusOf(ports: Ports): Promise<Status> {
  const response = await fetch(`${urlOf(ports)}/status`);
  if (!response.ok) throw new Error(`GET /status: ${response.status}`);
  return (await response.json()) as Status;
}
