// `minichain cluster` in the worker: the real Cluster and its lab, whose nodes run in the same thread (child-node.ts).
import { Readable } from 'node:stream';
import { until } from '../../../client/http/until.js';
import { openLab } from '../../cluster/cluster-lab.js';
import { Cluster } from '../../cluster/cluster.js';
import { ownClient } from '../../cluster/own-client.js';
import { planCluster, withLab, type PlannedNode } from '../../cluster/plan/plan-cluster.js';
import type { FromCluster, StartCluster, ToCluster } from '../cluster-messages.js';
import { loadSqlite } from '../replacements/better-sqlite3.js';
import { setHidden } from '../replacements/child-node.js';
import type { Host } from '../wire.js';
import { network, Process } from './process.js';

const post = (message: FromCluster): void => postMessage(message);

/** @returns the receiver of all further messages from the page. */
export async function runCluster({ sqlite }: StartCluster): Promise<(message: ToCluster) => void> {
  await loadSqlite(sqlite);
  Process.cluster.post(startCluster);
  const page: Host = (frame) => post({ kind: 'frame', frame });
  return (message) => {
    if (message.kind === 'frame') network.forward(page, message.frame);
    else if (message.kind === 'visibility') setHidden(message.isHidden);
  };
}

function startCluster(): void {
  const nodes = withLab(planCluster({ nodes: 3, configDir: undefined, dataDir: undefined, env: {} }));
  const output = { write: (text: string) => console.info(text) };
  const cluster = new Cluster(
    { nodes, launcher: '', startCommand: () => 'Start' },
    { env: {}, stdin: Readable.from([]), stdout: output, stderr: output },
  );
  openLab(cluster);
  cluster.startAll();
  void report(cluster);
}

async function report(cluster: Cluster): Promise<void> {
  const outcome = await until(() => outcomeOfStart(cluster));
  post(outcome);
  if (outcome.kind === 'failed') return;
  // Only a running node can pass on a request to start another one.
  await cluster.allEnded;
  post({ kind: 'failed', reason: 'all nodes have ended' });
}

async function outcomeOfStart(cluster: Cluster): Promise<FromCluster | false> {
  const ended = cluster.list().find(({ state }) => state === 'ended');
  if (ended !== undefined) {
    const reason = `${ended.nodeId} ${cluster.whyEnded(ended.nodeId)}`;
    cluster.killAll();
    return { kind: 'failed', reason };
  }
  const areReady = await Promise.all(cluster.plans.map(isReady));
  return areReady.every(Boolean) && { kind: 'up' };
}

function isReady({ config }: PlannedNode): Promise<boolean> {
  const answer = ownClient(config).ask('GET /health/ready', {});
  return answer.then(
    () => true,
    () => false,
  );
}
