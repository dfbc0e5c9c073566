import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, existsSync, lstatSync, rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { until } from '../../client/http/until.js';
import { makeDirectory } from '../../common/files/make-directory.js';
import { z } from 'zod';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import type { Cluster, ClusterNodeView } from './cluster.js';
import type { ClusterLab } from './cluster-lab.js';
import { ClusterRefusal, refusalOf } from './cluster-refusal.js';
import { jsonLine, readJsonLine } from './json-lines.js';
import { startNode } from './processes/until-up.js';

const IS_WINDOWS = process.platform === 'win32';
/**
 * Limits for reading a request. The size is far above any valid request, and the timeout drops a client that sends
 * nothing.
 */
const MAX_REQUEST_BYTES = 4_096;
const REQUEST_TIMEOUT_MS = 5_000;
/** Longest socket path that is used directly. Linux allows 107 bytes, macOS 103. */
const MAX_ADDRESS_BYTES = 100;

/** A request, which is sent as one line of JSON. */
const requestSchema = z.union([
  z.strictObject({ command: z.enum(['list', 'wake']) }),
  z.strictObject({ command: z.enum(['start', 'stop', 'kill']), nodeId: z.string() }),
]);
export type ControlRequest = z.infer<typeof requestSchema>;

/** A response, which is sent as one line of JSON: the affected nodes, or the reason why the request was rejected. */
type ControlResponse = { readonly nodes: ClusterNodeView[] } | { readonly code: string; readonly message: string };

/**
 * Opens a socket through which other processes of the same user can control the cluster. Each connection carries one
 * request and one response.
 * @returns a function that closes the socket.
 * @throws a system error if no socket can be created at this path.
 */
export async function openControl(path: string, cluster: Cluster, lab: ClusterLab): Promise<() => void> {
  const server = createServer({ allowHalfOpen: true }, (socket) => void serve(socket, cluster, lab));
  if (!IS_WINDOWS) makeDirectory(dirname(path));
  try {
    await listen(server, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE' || !(await isAbandoned(path))) throw error;
    rmSync(path, { force: true });
    await listen(server, path);
  }
  // Restrict the socket to its owner. On Windows, only the owner can write to a pipe by default.
  if (!IS_WINDOWS) chmodSync(path, 0o600);
  // The node processes keep this process alive. Once they have exited, the socket must not keep it running.
  server.unref();
  return () => {
    server.close();
    rmSync(path, { force: true });
  };
}

/** Returns the path of the control socket of Compose's lab, given that of its socket for keepers. */
export function controlPathBeside(labSocket: string): string {
  return join(dirname(labSocket), 'cluster.sock');
}

/** Reports whether a killed cluster has left its socket at this path. A pipe of Windows ends with its process. */
export async function isAbandoned(path: string): Promise<boolean> {
  return existsSync(path) && lstatSync(path).isSocket() && !(await isListening(path));
}

/**
 * Sends a request to the cluster whose socket is at `path`.
 * @throws CliError if no cluster responds there, or if the cluster rejects the request.
 */
export async function askCluster(path: string, request: ControlRequest): Promise<ClusterNodeView[]> {
  let response: ControlResponse | undefined;
  try {
    const socket = withAddress(path, (address) => connect(address));
    // Do not half-close the socket: closing a Windows pipe ends both directions.
    socket.write(jsonLine(request));
    response = (await readJsonLine(socket)) as ControlResponse | undefined;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const hint = 'start one with `minichain cluster`, or give the --config-dir and --data-dir that it was started with';
    throw new CliError(`no cluster responds at ${path} (${code}): ${hint}`, EXIT.unreachable);
  }
  if (response === undefined) throw new CliError(`the cluster at ${path} exited before it responded`, EXIT.failed);
  if ('message' in response) throw new CliError(`${response.message} (${response.code})`, EXIT.failed);
  return response.nodes;
}

async function serve(socket: Socket, cluster: Cluster, lab: ClusterLab): Promise<void> {
  let bytes = 0;
  socket.on('data', (chunk) => (bytes += chunk.length) > MAX_REQUEST_BYTES && socket.destroy());
  socket.setTimeout(REQUEST_TIMEOUT_MS, () => socket.destroy());
  // A client that has disconnected needs no response.
  socket.on('error', () => socket.destroy());
  const request = requestSchema.safeParse(await readJsonLine(socket).catch(() => undefined));
  socket.setTimeout(0);
  const response: ControlResponse = request.success
    ? await execute(cluster, lab, request.data)
    : { code: 'bad-request', message: 'a request is {"command": "list"}, or start, stop or kill with a nodeId' };
  socket.end(jsonLine(response));
}

/** Executes a request. Never rejects. */
async function execute(cluster: Cluster, lab: ClusterLab, request: ControlRequest): Promise<ControlResponse> {
  try {
    if (request.command === 'list') return { nodes: cluster.list() };
    if (!('nodeId' in request)) return { nodes: await wake(cluster) };
    const { command, nodeId } = request;
    await (command === 'start' ? lab.start(nodeId) : cluster.act(command, nodeId));
    return { nodes: cluster.list().filter((node) => node.nodeId === nodeId) };
  } catch (error) {
    return refusalOf(error);
  }
}

/**
 * Starts or resumes the configured nodes that are down inside running containers, and returns them.
 * @throws ClusterRefusal that names each node that did not come back.
 */
async function wake(cluster: Cluster): Promise<ClusterNodeView[]> {
  // During a change of chain, all nodes are down for a moment.
  await until(() => !cluster.isHeld);
  const woken: ClusterNodeView[] = [];
  const problems: string[] = [];
  const wakeOne = async (node: ClusterNodeView): Promise<void> => {
    const { nodeId, state } = node;
    try {
      await (state === 'paused' ? cluster.act('resume', nodeId) : startNode(cluster, nodeId));
      woken.push(node);
    } catch (error) {
      const { code, message } = refusalOf(error);
      // Compose is about to start that container, or was not asked to.
      if (code !== 'container-down')
        problems.push(`${message}: see \`docker compose logs ${nodeId.replace('-', '')}\``);
    }
  };
  const down = cluster.list().filter(({ state, isAdded }) => state !== 'running' && !isAdded);
  await Promise.all(down.map(wakeOne));
  if (problems.length > 0) throw new ClusterRefusal('start-failed', problems.join('; '));
  return woken;
}

async function listen(server: Server, path: string): Promise<void> {
  withAddress(path, (address) => server.listen(address));
  await once(server, 'listening');
}

export function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = withAddress(path, (address) => connect(address));
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}

/**
 * Calls `use` with the socket's address. If the path is too long for an address, temporarily changes the working
 * directory to the socket's directory and passes only the file name.
 */
function withAddress<T>(path: string, use: (address: string) => T): T {
  // Windows uses named pipes instead of socket files.
  if (IS_WINDOWS) return use(`\\\\.\\pipe\\minichain-${createHash('sha256').update(path.toLowerCase()).digest('hex')}`);
  if (Buffer.byteLength(path) <= MAX_ADDRESS_BYTES) return use(path);
  const before = process.cwd();
  process.chdir(dirname(path));
  try {
    return use(basename(path));
  } finally {
    process.chdir(before);
  }
}
