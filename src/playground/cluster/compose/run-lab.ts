// Compose's service `lab`: the cluster of `npm start`, whose configured nodes run in other containers (see keeper.ts).
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import { until } from '../../../client/http/until.js';
import { makeDirectory } from '../../../common/files/make-directory.js';
import { LAUNCHER } from '../processes/child-node.js';
import { openLab } from '../cluster-lab.js';
import { refusalOf } from '../cluster-refusal.js';
import { Cluster } from '../cluster.js';
import { controlPathBeside, openControl } from '../control-socket.js';
import { planNode, type PlannedNode } from '../plan/plan-cluster.js';
import { reviveNode, untilUpOrDown } from '../processes/until-up.js';
import { HEARTBEAT_MS, TARGETS_FILE, type KeptNode } from './keeper-channel.js';
import { Keepers } from './keepers.js';
import { containerIdsOf, planContainers } from './plan-containers.js';

/** Time for all running keepers to connect, so that the lab is ready only once it controls them all. */
const GATHER_MS = 2 * HEARTBEAT_MS;
/** Nodes whose lab is off never connect. After this time without any node, the lab counts as ready all the same. */
const NO_NODES_MS = 10_000;

/**
 * Controls the nodes until a signal arrives, and then stops only the added ones. When all the nodes' containers have
 * ended, the cluster ends as it does under `npm start`, and the lab waits for new ones, which may have other rules.
 * @throws CliError, ConfigError
 */
export async function runLab(terminal: Terminal): Promise<never> {
  const own = planNode(undefined, { ...terminal.env, MINICHAIN_NODE_NODE_ID: 'lab' });
  const { socket } = own.config.lab;
  if (socket === undefined) throw new CliError('only docker-compose.yml runs this command', EXIT.usage);
  const keepers = new Keepers(socket, containerIdsOf(own), (text) => terminal.stderr.write(`${text}\n`));
  let isSignalled = false;
  const signal = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]).then(() => {
    isSignalled = true;
  });
  const noContainers = once(keepers.events, 'none');
  keepers.listen();
  const withoutNodes = setTimeout(showReady, NO_NODES_MS);
  const first = await Promise.race([keepers.first, signal]);
  if (first === undefined) process.exit(0);
  clearTimeout(withoutNodes);
  await sleep(GATHER_MS);

  const cluster = await newCluster(own, first, keepers, terminal);
  const lab = openLab(cluster);
  publishTargets(cluster, join(dirname(socket), TARGETS_FILE));
  await takeOver(cluster, keepers);
  const closeControl = await openControl(controlPathBeside(socket), cluster, lab);
  cluster.print(`The lab controls ${keepers.present.join(', ')}`);
  void untilUpOrDown(cluster, keepers.present).then(showReady);

  await Promise.race([signal, noContainers]);
  closeControl();
  await cluster.stopAdded();
  if (isSignalled) process.exit(0);
  return process.execve!(process.execPath, [process.execPath, ...process.argv.slice(1)], process.env);
}

/** Compose's health check looks for this file. Its folder is in memory, and so is empty when the container starts. */
function showReady(): void {
  writeFileSync(join(tmpdir(), 'lab-is-ready'), '');
}

async function newCluster(own: PlannedNode, first: KeptNode, keepers: Keepers, terminal: Terminal): Promise<Cluster> {
  const { node, lab } = own.config;
  // Prometheus mounts the same volume, and must not read the nodes' keys.
  const directory = join(dirname(lab.socket!), 'data');
  makeDirectory(directory, 0o700);
  // An address book keeps only four addresses with one host name, but all of those with a trusted IP address.
  const { address: p2pHost } = await lookup(node.p2pHost);
  return new Cluster(
    {
      nodes: planContainers(own, first),
      launcher: LAUNCHER,
      startCommand: (nodeId) => `./minichain lab start ${nodeId}`,
      containers: keepers,
      directory,
      addedHosts: { httpHost: node.httpHost, p2pHost },
    },
    terminal,
  );
}

/** Takes control of the running containers, and follows what Compose does to them from now on. */
async function takeOver(cluster: Cluster, keepers: Keepers): Promise<void> {
  const admit = async (nodeId: string): Promise<void> => {
    await until(() => !cluster.isHeld);
    await reviveNode(cluster, nodeId).catch((error: unknown) => {
      const { code, message } = refusalOf(error);
      // Otherwise the container has ended again, or the node is running already.
      if (code === 'start-failed') cluster.print(message);
    });
  };
  keepers.events.on('ready', (nodeId) => void admit(nodeId));
  keepers.events.on('paused', (nodeId) => cluster.noticePause(nodeId));
  await cluster.hold(async () => {
    const { present } = keepers;
    for (const nodeId of present) await cluster.startAs(cluster.currentPlans, [nodeId]).catch(() => undefined);
  });
  for (const nodeId of keepers.present) void admit(nodeId);
}

/** Keeps a list of the added nodes for Prometheus, in the format of its `file_sd_configs`. */
function publishTargets(cluster: Cluster, path: string): void {
  const write = (): void => {
    const groups = cluster
      .list()
      .filter(({ isAdded }) => isAdded)
      .map(({ url, nodeId }) => ({ targets: [new URL(url).host], labels: { node: nodeId, temporary: 'true' } }));
    try {
      writeFileSync(`${path}.new`, JSON.stringify(groups), { mode: 0o644 });
      renameSync(`${path}.new`, path);
    } catch (error) {
      cluster.print(`Prometheus cannot be told about added nodes: ${(error as Error).message}`);
    }
  };
  cluster.events.on('changed', write);
  write();
}
