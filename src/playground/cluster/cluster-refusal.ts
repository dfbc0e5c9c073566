import type { Refusal } from '../lab/in-node/cluster-port.js';

/** Thrown if the cluster's state does not allow a request. The codes are part of the REST API and the command line. */
export class ClusterRefusal extends Error {
  constructor(
    readonly code:
      | 'unknown-node'
      | 'running-already'
      | 'not-running'
      | 'container-down'
      | 'start-failed'
      | 'too-few-slots'
      | 'not-paused'
      | 'not-on-windows'
      | 'last-node'
      | 'cluster-stopping'
      | 'cannot-add'
      | 'cannot-remove'
      | 'node-leaving'
      | 'unknown-chain'
      | 'class-running'
      | 'chain-changing',
    message: string,
    /** The command that the user must run, because the cluster cannot. */
    readonly instead?: string,
  ) {
    super(message);
  }
}

export function chainChanging(): ClusterRefusal {
  return new ClusterRefusal('chain-changing', 'the nodes are switching to another chain: try again in a few seconds');
}

export function notRunning(nodeId: string, startCommand: string): ClusterRefusal {
  return new ClusterRefusal('not-running', `${nodeId} is not running: start it with \`${startCommand}\``);
}

export function beingRemoved(nodeId: string): ClusterRefusal {
  return new ClusterRefusal('node-leaving', `${nodeId} is being removed: try again in a few seconds`);
}

export function classRunning(): ClusterRefusal {
  const problem = "a class is running, and a change of chain would erase its students' names and scores";
  return new ClusterRefusal('class-running', `${problem}: end the class, and start the nodes without --class`);
}

export function clusterStopping(): ClusterRefusal {
  return new ClusterRefusal('cluster-stopping', 'the cluster is shutting down');
}

/** Converts an error from `Cluster.act` or `Cluster.check` to the form that the lab and the command line report. */
export function refusalOf(error: unknown): Refusal {
  if (error instanceof ClusterRefusal) return { code: error.code, message: error.message, instead: error.instead };
  return { code: 'failed', message: (error as Error).message };
}
