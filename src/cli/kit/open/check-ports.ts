import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import { processUser } from '../../../common/process/process-user.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { CliError, EXIT } from '../exit.js';
import { nodeName } from '../output/format.js';
import { NodeClient } from '../ask/node-client.js';
import { urlOf } from '../../../node/base/config/local-url.js';

/**
 * Timeout for checking whether a minichain node holds a busy port. It is long enough for a node to respond, and short
 * enough not to delay the error message.
 */
const PROBE_TIMEOUT_MS = 1_000;
/** The code of the LISTEN state in /proc/net/tcp. */
const LISTEN = '0A';

type Owner = 'node' | 'cluster' | 'running-cluster';

/**
 * @param commandBeside returns a command that avoids the ports of a running node, if there is such a command.
 * @throws CliError if any port of these nodes is unavailable. The message lists all ports that are in use.
 */
export async function checkPorts(
  configs: readonly NodeConfig[],
  of: Owner,
  commandBeside?: () => Promise<string | undefined>,
): Promise<void> {
  const named = (setting: string): string => nameOf(setting, of);
  const claims = configs.flatMap(({ node, rpc, class: classConfig }) => {
    const { nodeId, httpHost, httpPort, p2pHost, p2pPort } = node;
    return [
      { host: httpHost, port: httpPort, use: `REST of ${nodeId}`, setting: 'node.http_' },
      { host: p2pHost, port: p2pPort, use: `gRPC of ${nodeId}`, setting: 'node.p2p_' },
      ...(rpc.port === undefined
        ? []
        : [{ host: rpc.host, port: rpc.port, use: `JSON-RPC of ${nodeId}`, setting: 'rpc.' }]),
      ...(classConfig.port === undefined
        ? []
        : [{ host: classConfig.host, port: classConfig.port, use: 'the phones of the class', setting: 'class.' }]),
    ];
  });
  const codes = await Promise.all(claims.map(({ host, port }) => tryListening(host, port)));
  const taken = claims.filter((_, i) => codes[i] === 'EADDRINUSE');
  if (taken.length > 0) {
    const running = await runningNode(configs);
    if (running !== undefined && of === 'cluster') throw clusterConflict(running);
    const command = running && (await commandBeside?.());
    if (running !== undefined && command !== undefined) throw joinConflict(running, command);
    const ports = taken.map(({ port, use }) => `${port} (${use})`).join(', ');
    const noun = taken.length === 1 ? 'port is' : 'ports are';
    const settings = [...new Set(taken.map(({ setting }) => named(`${setting}port`)))].join(' and ');
    throw new CliError(`${noun} taken: ${ports}; ${whatToDo(running, taken[0]!.port, settings)}`, EXIT.failed);
  }
  const other = codes.findIndex((code) => code !== undefined);
  if (other >= 0) {
    const { host, port, use, setting } = claims[other]!;
    const reason = whyNot(codes[other]!, setting, named);
    throw new CliError(`cannot listen on ${host}, port ${port} (${use}): ${reason}`, EXIT.failed);
  }
}

/**
 * Returns a setting's name and where to change it. For a cluster, points to the configuration files, because a cluster
 * rejects environment variables for per-node settings.
 */
function nameOf(setting: string, of: Owner): string {
  if (setting.startsWith('class.')) return `--${setting.replace('.', '-')}`;
  // A running cluster keeps the addresses that it has started with.
  if (of === 'running-cluster') return `${setting} (in config/node1.toml and so on, and restart the cluster)`;
  if (of === 'cluster') return `${setting} (in config/node1.toml and so on)`;
  return `${setting} (MINICHAIN_${setting.replace('.', '_').toUpperCase()})`;
}

function whyNot(code: string, setting: string, named: (setting: string) => string): string {
  if (code === 'EACCES')
    return `${processUser()} is not allowed to; choose a port from 1024 up as ${named(`${setting}port`)}`;
  if (code === 'EADDRNOTAVAIL') return `this machine has no such address; correct ${named(`${setting}host`)}`;
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') {
    return `this host name does not resolve; correct ${named(`${setting}host`)}`;
  }
  return `${code}; correct ${named(`${setting}host`)} or ${named(`${setting}port`)}`;
}

interface RunningNode {
  readonly nodeId: string;
  readonly port: number;
}

/** Returns the first minichain node that already responds at one of the configured addresses. */
async function runningNode(configs: readonly NodeConfig[]): Promise<RunningNode | undefined> {
  for (const config of configs) {
    const client = new NodeClient(urlOf(config));
    const status = await client.ask('GET /status', {}, { timeoutMs: PROBE_TIMEOUT_MS }).catch(() => undefined);
    const nodeId = status?.body.nodeId;
    if (typeof nodeId === 'string') return { nodeId, port: config.node.httpPort };
  }
  return undefined;
}

/** Teachers and students read this message, so it says which application window to close instead of naming settings. */
function clusterConflict({ nodeId, port }: RunningNode): CliError {
  return new CliError(
    `a minichain is running already (${nodeName(nodeId)}, port ${port}): press Ctrl-C in its terminal, ` +
      'or close the Learn window or the Class window if you started it with a double click. Then try again',
    EXIT.failed,
  );
}

function joinConflict({ nodeId, port }: RunningNode, command: string): CliError {
  return new CliError(
    `a minichain is running already (${nodeName(nodeId)}, port ${port}).\nTo start another node beside it, run:\n  ${command}`,
    EXIT.failed,
  );
}

function whatToDo(running: RunningNode | undefined, port: number, settings: string): string {
  if (running !== undefined) {
    return `a minichain is running already (${nodeName(running.nodeId)}): stop it first, or set another port as ${settings}`;
  }
  const range = connectionPorts();
  if (range !== undefined && holderOf(port) === 'connection') {
    return (
      `nothing listens there: a connection of another program is using the port temporarily (\`ss -tanp sport = :${port}\` ` +
      `shows it). Try again in a minute, or set a port outside ${range.join(' to ')} as ${settings}: the system uses that range for outgoing connections`
    );
  }
  return `stop the process that listens there (find it with \`lsof -i :${port}\` or \`ss -ltnp\`; use sudo for other users), or set another port as ${settings}`;
}

/** Tries to listen on the address. Resolves to the error code, or to undefined on success. */
export function tryListening(host: string, port: number): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const server = createServer();
  server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code));
  server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(undefined)));
  return promise;
}

/**
 * Returns the kind of socket that is using this local port, or undefined if the port is free again or the system is not
 * Linux.
 */
function holderOf(port: number): 'server' | 'connection' | undefined {
  const local = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const states = ['/proc/net/tcp', '/proc/net/tcp6'].flatMap((path) =>
    read(path)
      .split('\n')
      .map((line) => line.trim().split(/\s+/))
      .flatMap(([, address, , state]) => (address?.endsWith(local) && state !== undefined ? state : [])),
  );
  if (states.length === 0) return undefined;
  return states.includes(LISTEN) ? 'server' : 'connection';
}

/** Returns the ephemeral port range for outgoing connections, or undefined if the system does not report it. */
function connectionPorts(): readonly [number, number] | undefined {
  const [low, high] = read('/proc/sys/net/ipv4/ip_local_port_range').trim().split(/\s+/).map(Number);
  return low && high ? [low, high] : undefined;
}

function read(path: string): string {
  return ignoringErrors(() => readFileSync(path, 'utf8')) ?? '';
}
