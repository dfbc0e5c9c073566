import { readFileSync } from 'node:fs';
import type { NodeConfig } from '../../base/config/node-config.js';
import { MORE_THAN_PEERS } from '../../core/peers/grpc-server/grpc-connections.js';

/** File descriptors reserved for the database, the log, threads, name resolution and the runtime itself. */
const OWN_DESCRIPTORS = 96;
const MIN_CONNECTIONS = 16;
/** Connection limit of the JSON-RPC server, if it is enabled. Tools keep only a few connections open. */
export const RPC_CONNECTIONS = 100;

/**
 * Returns the connection limit for REST: `http.max_connections`, reduced if the process may not open that many files.
 * Each connection uses a descriptor, and a process without free descriptors cannot even accept a health check.
 * @param limit the open-file limit of this process, or undefined if it is unknown.
 */
export function connectionsOf(config: NodeConfig, limit = openFileLimit()): number {
  const { http, network, rpc } = config;
  if (limit === undefined) return http.maxConnections;
  // Reserve descriptors for the other servers, for one outbound connection per peer, and for the peer server, which
  // accepts MORE_THAN_PEERS connections on top of one per peer.
  const forRpc = rpc.port === undefined ? 0 : RPC_CONNECTIONS;
  const forRoom = config.class.port === undefined ? 0 : roomConnectionsOf(config);
  const left = limit - OWN_DESCRIPTORS - forRpc - forRoom - MORE_THAN_PEERS - 2 * network.maxPeers;
  return Math.min(http.maxConnections, Math.max(MIN_CONNECTIONS, left));
}

/**
 * Returns how many requests may wait for an entry to be confirmed. Each one occupies a connection, so the limit leaves
 * a third of the connections free for other requests.
 */
export function waitingRequestsOf(config: NodeConfig, limit = openFileLimit()): number {
  return Math.min(config.http.maxWaitingRequests, Math.floor((connectionsOf(config, limit) * 2) / 3));
}

/**
 * Returns the connection limit of the classroom server, to which the students' phones connect. Each phone has one
 * connection for events and a few short-lived ones.
 */
export function roomConnectionsOf(config: NodeConfig): number {
  return 16 + 4 * config.class.maxGuests;
}

/** Returns the soft open-file limit, which Node.js has already raised to the hard limit. Only available on Linux. */
function openFileLimit(): number | undefined {
  try {
    const soft = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1];
    return soft === undefined ? undefined : Number(soft);
  } catch {
    return undefined;
  }
}
