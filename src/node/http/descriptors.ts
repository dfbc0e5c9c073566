import { readFileSync } from 'node:fs';
import type { NodeConfig } from '../config/node-config.js';
import { MORE_THAN_PEERS } from '../peers/link/grpc-connections.js';

/** For the database, the log, threads, name resolution, and what the runtime itself opens. */
const OWN_DESCRIPTORS = 96;
const LEAST_CONNECTIONS = 16;
/** Of JSON-RPC, where it is on: tools keep a few. */
export const RPC_CONNECTIONS = 100;

/**
 * How many connections REST may have: `http.max_connections`, or fewer where this process may not open as many files. Each
 * connection is one, and a process without a free one can accept nobody, not even a health check.
 * @param limit most open files of this process; undefined = not known.
 */
export function connectionsOf(config: NodeConfig, limit = openFileLimit()): number {
  const { http, network, rpc } = config;
  if (limit === undefined) return http.maxConnections;
  // Peers hold one connection to this node or from it, and others may come in beside them.
  const forRpc = rpc.port === undefined ? 0 : RPC_CONNECTIONS;
  const forRoom = config.class.port === undefined ? 0 : roomConnectionsOf(config);
  const left = limit - OWN_DESCRIPTORS - forRpc - forRoom - MORE_THAN_PEERS - 2 * network.maxPeers;
  return Math.min(http.maxConnections, Math.max(LEAST_CONNECTIONS, left));
}

/** How many requests may wait for an entry. Each holds a connection, and a third of those stay free for other requests. */
export function waitingRequestsOf(config: NodeConfig, limit = openFileLimit()): number {
  return Math.min(config.http.maxWaitingRequests, Math.floor((connectionsOf(config, limit) * 2) / 3));
}

/** How many connections the phones of a class may have: each has one for events, and some more for a moment. */
export function roomConnectionsOf(config: NodeConfig): number {
  return 16 + 4 * config.class.maxGuests;
}

/** The soft limit; Node.js has raised it to the hard one by now. Known on Linux alone. */
function openFileLimit(): number | undefined {
  try {
    const soft = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1];
    return soft === undefined ? undefined : Number(soft);
  } catch {
    return undefined;
  }
}
