// `minichain cluster` in a worker: the real Cluster and its lab, whose processes are workers here (child-node.ts).
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { openLab } from '../../cluster/cluster-lab.js';
import { Cluster } from '../../cluster/cluster.js';
import { ownClient } from '../../cluster/own-client.js';
import { planCluster, withLab, type PlannedNode } from '../../cluster/plan-cluster.js';
import type { FromCluster, StartCluster, ToCluster } from '../cluster-messages.js';
import { machine } from '../replacements/child-node.js';
import type { Host } from '../wire.js';
import { endpoint, routeFramesTo } from './endpoint.js';

const POLL_MS = 20;

const post = (message: FromCluster): void => postMessage(message);

/** @returns the receiver of all further messages from the page. */
export function runCluster({ sqlite }: StartCluster): (message: ToCluster) => void {
  machine.sqlite = sqlite;
  const page: Host = (frame) => post({ kind: 'frame', frame });
  const own: Host = (frame) => queueMicrotask(() => endpoint.receive(frame));
  routeFramesTo((frame) => machine.network.forward(own, frame));

  const nodes = withLab(planCluster({ nodes: 3, configDir: undefined, dataDir: undefined, env: {} }));
  const output = { write: (text: string) => console.info(text) };
  const cluster = new Cluster(
    { nodes, launcher: '', startCommand: () => 'Start' },
    { env: {}, stdin: Readable.from([]), stdout: output, stderr: output },
  );
  openLab(cluster);
  cluster.startAll();
  void report(cluster);

  return (message) => {
    if (message.kind === 'frame') machine.network.forward(page, message.frame);
    else if (message.kind === 'visibility') machine.setHidden(message.isHidden);
    else if (message.kind === 'node-failed') machine.fail(message.nodeId, message.reason);
  };
}

async function report(cluster: Cluster): Promise<void> {
  const outcome = await outcomeOfStart(cluster);
  post(outcome);
  if (outcome.kind === 'failed') return;
  // Only a running node can pass on a request to start another one.
  await cluster.allEnded;
  post({ kind: 'failed', reason: 'all nodes have ended' });
}

async function outcomeOfStart(cluster: Cluster): Promise<FromCluster> {
  for (;;) {
    const ended = cluster.list().find(({ state }) => state === 'ended');
    if (ended !== undefined) {
      const reason = `${ended.nodeId} ${cluster.whyEnded(ended.nodeId)}`;
      cluster.killAll();
      return { kind: 'failed', reason };
    }
    const areReady = await Promise.all(cluster.plans.map(isReady));
    if (areReady.every(Boolean)) return { kind: 'up' };
    await sleep(POLL_MS);
  }
}

function isReady({ config }: PlannedNode): Promise<boolean> {
  const answer = ownClient(config).ask('GET /health/ready', {});
  return answer.then(
    () => true,
    () => false,
  );
}
