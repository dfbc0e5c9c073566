import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ConfigError } from '../../../node/base/config/node-config.js';
import { CliError } from '../../../cli/kit/exit.js';
import { urlOf } from '../../../node/base/config/local-url.js';
import { withLab, planCluster, type PlanRequest } from './plan-cluster.js';

const SHIPPED = join(import.meta.dirname, '../../../../config');

function request(overrides: Partial<PlanRequest>): PlanRequest {
  return { nodes: 3, configDir: SHIPPED, dataDir: undefined, env: {}, ...overrides };
}

describe('planCluster', () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'minichain-plan-'));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  function inDirectory<T>(work: () => T): T {
    const before = process.cwd();
    process.chdir(directory);
    try {
      return work();
    } finally {
      process.chdir(before);
    }
  }

  it('uses the three shipped configurations unchanged', () => {
    const nodes = planCluster(request({}));
    expect(nodes.map(({ config }) => [config.node.nodeId, urlOf(config), config.node.dataDir])).toEqual([
      ['node-1', 'http://127.0.0.1:8091', 'data/node1'],
      ['node-2', 'http://127.0.0.1:8092', 'data/node2'],
      ['node-3', 'http://127.0.0.1:8093', 'data/node3'],
    ]);
  });

  it('falls back to identical built-in settings if there are no configuration files', () => {
    for (const overrides of [
      {},
      { nodes: 1 },
      { nodes: 5, dataDir: 'x' },
      { env: { MINICHAIN_BLOCKCHAIN_THREADS: '1' } },
    ]) {
      const nodes = inDirectory(() => planCluster(request({ ...overrides, configDir: undefined })));
      // The files list the lab's nodes for the start scripts. A cluster lists its own.
      expect(withLab(nodes).map(({ config }) => config)).toEqual(
        withLab(planCluster(request(overrides))).map(({ config }) => config),
      );
      expect(new Set(nodes.map(({ configPath }) => configPath))).toEqual(new Set([undefined]));
    }
    const env = { MINICHAIN_RPC_PORT: '8332' };
    expect(() => inDirectory(() => planCluster(request({ configDir: undefined, env })))).toThrow(
      'node-1 and node-2 have the same port 8332: each needs its own',
    );
  });

  it('prefers the files in config to the built-in settings', () => {
    mkdirSync(join(directory, 'config'));
    writeFileSync(join(directory, 'config/node2.toml'), '[node]\nnode_id = "b"\n');
    const plan = () => inDirectory(() => planCluster(request({ nodes: 2, configDir: undefined })));
    expect(plan).toThrow(/^config\/node1.toml does not exist/);
    writeFileSync(join(directory, 'config/node1.toml'), '[node]\nnode_id = "a"\nhttp_port = 1\np2p_port = 2\n');
    expect(plan().map(({ config }) => config.node.nodeId)).toEqual(['a', 'b']);
  });

  it('refuses a gap between the files of its nodes', () => {
    for (const n of [1, 3]) writeFileSync(join(directory, `node${n}.toml`), '[node]\nnode_id = "a"\n');
    const plan = (nodes: number) => planCluster(request({ nodes, configDir: directory }));
    expect(() => plan(3)).toThrow(/node2.toml does not exist, but .*node3.toml does/);
    expect(plan(2)).toHaveLength(2);
  });

  it('derives further nodes from node1.toml', () => {
    const nodes = planCluster(request({ nodes: 5, env: { MINICHAIN_BLOCKCHAIN_DIFFICULTY: '2' } }));
    expect(nodes[4]!.configPath).toBe(join(SHIPPED, 'node1.toml'));
    expect(nodes[4]!.config).toMatchObject({
      node: { nodeId: 'node-5', httpPort: 8095, p2pPort: 9095, dataDir: 'data/node5' },
      network: { bootstrapNodes: ['127.0.0.1:9091', '127.0.0.1:9092', '127.0.0.1:9093'] },
      blockchain: { difficulty: 2, autoMine: true },
    });
    expect(nodes[0]!.config.blockchain.difficulty).toBe(2);
  });

  it('keeps all data under the given directory', () => {
    const nodes = planCluster(request({ nodes: 4, dataDir: '/tmp/x' }));
    expect(nodes.map(({ config }) => config.node.dataDir)).toEqual([
      '/tmp/x/node1',
      '/tmp/x/node2',
      '/tmp/x/node3',
      '/tmp/x/node4',
    ]);
  });

  it('reports the errors of all files together', () => {
    writeFileSync(join(directory, 'node1.toml'), '[node]\nnode_id = "a"\nhttp_port = -1\n');
    writeFileSync(join(directory, 'node2.toml'), '[node]\nlog_level = 3\np2p_port = true\n');
    try {
      planCluster(request({ configDir: directory }));
      expect.unreachable();
    } catch (error) {
      expect(error).toBeInstanceOf(ConfigError);
      expect((error as ConfigError).problems.map((problem) => problem.replace(directory, ''))).toEqual([
        '/node1.toml: node.http_port: must be a whole number from 0 to 65535, got -1',
        '/node2.toml: node.p2p_port: must be a whole number from 0 to 65535, got true',
        '/node2.toml: node.log_level: must be "debug", "info", "warn", "error" or "silent", got 3',
      ]);
    }
  });

  it('rejects nodes with conflicting or unfixed ports', () => {
    writeFileSync(join(directory, 'node1.toml'), '[node]\nnode_id = "a"\n');
    writeFileSync(join(directory, 'node2.toml'), '[node]\nnode_id = "b"\np2p_port = 9092\n');
    expect(() => planCluster(request({ configDir: directory }))).toThrow(/^a and b \(.*\) have the same port 8091/);
    writeFileSync(join(directory, 'node2.toml'), '[node]\nnode_id = "b"\nhttp_port = 0\np2p_port = 9092\n');
    expect(() => planCluster(request({ configDir: directory }))).toThrow(/node2.toml: .* need fixed ports, not 0/);
  });

  it('rejects per-node settings in the environment, and a directory without node1.toml', () => {
    expect(() => planCluster(request({ env: { MINICHAIN_NODE_HTTP_PORT: '1' } }))).toThrow(
      new CliError('MINICHAIN_NODE_HTTP_PORT must differ from node to node: unset for a cluster', 2),
    );
    expect(() => planCluster(request({ configDir: directory }))).toThrow(/node1.toml does not exist/);
  });
});
