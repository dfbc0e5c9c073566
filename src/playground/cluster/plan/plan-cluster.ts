import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isLoopback } from '../../../node/base/config/address.js';
import { loadConfig } from '../../../node/base/config/load-config.js';
import { dialAddressOf, urlOf } from '../../../node/base/config/local-url.js';
import { ConfigError, type NodeConfig } from '../../../node/base/config/node-config.js';
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { needsToken } from '../../../node/base/config/token-file.js';

/** Settings that must differ between nodes, so they cannot come from the cluster's environment. */
const OWN_VARIABLES = ['NODE_ID', 'HTTP_PORT', 'P2P_PORT', 'DATA_DIR', 'ADVERTISED_ADDRESS'].map(
  (key) => `MINICHAIN_NODE_${key}`,
);

const DEFAULT_CONFIG_DIR = 'config';

export interface PlanRequest {
  readonly nodes: number;
  /**
   * Directory that contains node1.toml, node2.toml and so on. The default is `config`. If the default directory has no
   * such files, the settings in BUILT_IN are used.
   */
  readonly configDir: string | undefined;
  /** Parent of the data directories node1, node2 and so on. If undefined, each node uses its configured directory. */
  readonly dataDir: string | undefined;
  readonly env: Terminal['env'];
}

/**
 * A node that will be started as `minichain start --config configPath` with `env`. `config` is the resulting
 * configuration.
 */
export interface PlannedNode {
  /** The file that describes the node's chain, if the lab has made that chain. */
  readonly chainFile?: string;
  /** Undefined if all of the node's settings come from `env`. */
  readonly configPath: string | undefined;
  readonly env: Terminal['env'];
  readonly config: NodeConfig;
}

/**
 * A node's base settings: a configuration file and environment variables. The cluster's own environment overrides both.
 */
type Base = Omit<PlannedNode, 'config'>;

/**
 * The contents of config/node1.toml to node3.toml, for users who do not have these files. They are given as environment
 * variables, so that there is a single way to pass settings to a node.
 */
const BUILT_IN: readonly Base[] = [1, 2, 3].map((n) => {
  const others = [1, 2, 3].filter((other) => other !== n);
  const env = {
    MINICHAIN_NODE_NODE_ID: `node-${n}`,
    MINICHAIN_NODE_HTTP_PORT: String(8090 + n),
    MINICHAIN_NODE_P2P_PORT: String(9090 + n),
    MINICHAIN_NODE_DATA_DIR: `data/node${n}`,
    MINICHAIN_NETWORK_BOOTSTRAP_NODES: others.map((other) => `127.0.0.1:${9090 + other}`).join(','),
  };
  return { configPath: undefined, env };
});

/**
 * Plans the nodes of a cluster. A node without its own file uses node1.toml with a different id, the next ports and a
 * separate data directory, and bootstraps from the nodes that do have a file.
 * @throws ConfigError with the errors of all nodes, or CliError (usage).
 */
export function planCluster(request: PlanRequest): PlannedNode[] {
  const shared = OWN_VARIABLES.filter((variable) => request.env[variable] !== undefined);
  if (shared.length > 0) {
    throw new CliError(`${shared.join(', ')} must differ from node to node: unset for a cluster`, EXIT.usage);
  }
  const bases = basesOf(request);
  const shipped: PlannedNode[] = [];
  const problems = new Set<string>();
  for (const [i, { configPath, env: own }] of bases.entries()) {
    const env = { ...own, ...request.env, ...dataDirOf(request, i + 1, undefined) };
    const node = collect(problems, () => planNode(configPath, env));
    if (node) shipped.push(node);
  }
  if (problems.size > 0) throw new ConfigError([...problems]);

  const nodes = [...shipped];
  const base = shipped[0]!.config.node;
  for (let n = shipped.length + 1; n <= request.nodes; n++) {
    const env = {
      ...request.env,
      MINICHAIN_NODE_NODE_ID: `node-${n}`,
      MINICHAIN_NODE_HTTP_PORT: String(base.httpPort + n - 1),
      MINICHAIN_NODE_P2P_PORT: String(base.p2pPort + n - 1),
      MINICHAIN_NETWORK_BOOTSTRAP_NODES: shipped.map((node) => dialAddressOf(node.config)).join(','),
      ...dataDirOf(request, n, 'data'),
    };
    const node = collect(problems, () => planNode(bases[0]!.configPath, env));
    if (node) nodes.push(node);
  }
  if (problems.size > 0) throw new ConfigError([...problems]);
  checkNoConflicts(nodes);
  return nodes;
}

/**
 * Returns the nodes with the lab enabled. If other machines can reach a node and it requires no write token, enabling
 * the lab would be unsafe, so that node is left unchanged.
 * @throws ConfigError
 */
export function withLab(nodes: readonly PlannedNode[]): PlannedNode[] {
  const origins = nodes.map(({ config }) => urlOf(config)).join(',');
  return nodes.map((planned) => {
    if (!isSafe(planned)) return planned;
    return planNode(planned.configPath, {
      ...planned.env,
      MINICHAIN_LAB_ENABLED: 'true',
      MINICHAIN_LAB_NODES: origins,
    });
  });
}

function isSafe({ config: { http, node } }: PlannedNode): boolean {
  return needsToken(http) || (isLoopback(node.httpHost) && !http.allowedHosts.includes('*'));
}

/** @throws CliError (usage) */
function basesOf({ nodes, configDir }: PlanRequest): readonly Base[] {
  const directory = configDir ?? DEFAULT_CONFIG_DIR;
  const paths = Array.from({ length: nodes }, (_, i) => join(directory, `node${i + 1}.toml`));
  const found = paths.filter((path) => existsSync(path));
  if (found.length === 0) {
    if (configDir === undefined) return BUILT_IN.slice(0, nodes);
    const hint = 'name the directory that has node1.toml, node2.toml, ... with --config-dir';
    throw new CliError(`${paths[0]} does not exist: ${hint}`, EXIT.usage);
  }
  const gap = found.findIndex((path, i) => path !== paths[i]);
  if (gap >= 0) {
    const hint = 'number the files from 1 without a gap';
    throw new CliError(`${paths[gap]} does not exist, but ${found[gap]} does: ${hint}`, EXIT.usage);
  }
  return found.map((configPath) => ({ configPath, env: {} }));
}

/** @throws ConfigError */
export function planNode(configPath: string | undefined, env: Terminal['env']): PlannedNode {
  return { configPath, env, config: loadConfig({ path: configPath, env }) };
}

function collect<T>(problems: Set<string>, load: () => T): T | undefined {
  try {
    return load();
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    for (const problem of error.problems) problems.add(problem);
    return undefined;
  }
}

/** @throws CliError (usage) if two nodes share an id, a data directory or a port. */
function checkNoConflicts(nodes: readonly PlannedNode[]): void {
  const owners = new Map<string, PlannedNode>();
  for (const node of nodes) {
    const { nodeId, dataDir, httpPort, p2pPort } = node.config.node;
    const ports = [httpPort, p2pPort, node.config.rpc.port].filter((port) => port !== undefined);
    for (const claim of [`node_id "${nodeId}"`, `data_dir "${dataDir}"`, ...ports.map((port) => `port ${port}`)]) {
      if (claim === 'port 0') {
        throw new CliError(`${node.configPath ?? nodeId}: the nodes of a cluster need fixed ports, not 0`, EXIT.usage);
      }
      const owner = owners.get(claim);
      if (owner) {
        const files = owner.configPath === undefined ? '' : ` (${owner.configPath}, ${node.configPath})`;
        throw new CliError(
          `${owner.config.node.nodeId} and ${nodeId}${files} have the same ${claim}: each needs its own`,
          EXIT.usage,
        );
      }
      owners.set(claim, node);
    }
  }
}

function dataDirOf({ dataDir }: PlanRequest, n: number, fallback: string | undefined): Record<string, string> {
  const parent = dataDir ?? fallback;
  return parent === undefined ? {} : { MINICHAIN_NODE_DATA_DIR: join(parent, `node${n}`) };
}
