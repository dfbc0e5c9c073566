import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { problemsOf } from '../../../../test/support/config-problems.js';
import { loadConfig, parseConfig } from './load-config.js';
import type { NodeConfig } from './node-config.js';

const MINIMAL = '[node]\nnode_id = "a"\n';

describe('settings as users write them', () => {
  it.each([
    ['MINICHAIN_NODE_DATA_DIR', '"/srv/chain"', (config: NodeConfig) => config.node.dataDir, '/srv/chain'],
    ['MINICHAIN_NODE_HTTP_PORT', "'8092'", (config: NodeConfig) => config.node.httpPort, 8092],
    ['MINICHAIN_NETWORK_NAME', '"class"', (config: NodeConfig) => config.network.name, 'class'],
    // The token is valid with its quotes, so they are kept.
    ['MINICHAIN_HTTP_WRITE_TOKEN', '"secret"', (config: NodeConfig) => config.http.writeToken, '"secret"'],
  ])('accepts %s=%s as `docker run --env-file` passes it', (variable, given, read, value) => {
    expect(read(parseConfig({ env: { MINICHAIN_NODE_NODE_ID: 'a', [variable]: given } }))).toBe(value);
  });

  it('accepts numbers and flags as Windows shells set them', () => {
    const env = { MINICHAIN_NODE_HTTP_PORT: '8092 ', MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'False' };
    const { node, blockchain } = parseConfig({ env, hostName: 'a' });
    expect([node.httpPort, blockchain.autoMine]).toEqual([8092, false]);
  });

  it('reports a variable that is written in lower case', () => {
    const env = { MINICHAIN_NODE_NODE_ID: 'a', minichain_node_http_port: '1', minichain_other: 'x' };
    expect(problemsOf({ env })).toEqual(['minichain_node_http_port: has no effect, write MINICHAIN_NODE_HTTP_PORT']);
  });

  it('accepts a pasted hash for a pinned block, but only one per height', () => {
    const hash = 'ab'.repeat(32);
    const read = (value: string) => ({ MINICHAIN_NODE_NODE_ID: 'a', MINICHAIN_BLOCKCHAIN_CHECKPOINTS: value });
    expect([...parseConfig({ env: read(`5=0x${hash.toUpperCase()}`) }).blockchain.checkpoints]).toEqual([[5, hash]]);
    expect(problemsOf({ env: read(`5=${hash},5=${'cd'.repeat(32)}`) })).toEqual([
      'MINICHAIN_BLOCKCHAIN_CHECKPOINTS: must have one value for 5, got two',
    ]);
  });

  it.each([
    ['[nodes]\nnode_id = "a"', 'f.toml: [nodes]: no such section, did you mean node?'],
    ['[node]\nnode_id = “a”', 'write straight quotes'],
    ['[node]\nnode_id = "a”', 'write straight quotes'],
    ['[node]\nnode_id\u00a0= "a"', 'the invisible character U+00A0'],
    ['[node]\nnode_id = a', 'write text between quotes'],
    ['[node]\nnode_id: "a"', 'write = after a key'],
    ['[node]\nhttp_port = 8,091', 'write numbers without separators'],
    ['[node]\nhttp_port = 8091; REST', 'a comment begins with #'],
    ['[node]\ndata_dir = "C:\\Users"', 'a path with backslashes between single quotes'],
    ['[blockchain]\nauto_mine = yes', 'write true or false'],
  ])('suggests a correction for %j', (toml, hint) => {
    const problems = problemsOf({ toml, source: 'f.toml', env: { MINICHAIN_NODE_NODE_ID: 'a' } });
    expect(problems).toEqual([expect.stringContaining(hint)]);
  });

  it.each([
    ['with a byte order mark', Buffer.from(`\ufeff${MINIMAL}`)],
    ['in UTF-16, as PowerShell writes it', Buffer.from(`\ufeff${MINIMAL}`, 'utf16le')],
    ['in big-endian UTF-16', Buffer.from(`\ufeff${MINIMAL}`, 'utf16le').swap16()],
  ])('reads a file %s', (_, content) => {
    const path = `${temporaryDirectory()}/node.toml`;
    writeFileSync(path, content);
    expect(loadConfig({ path, env: {} }).node.nodeId).toBe('a');
  });

  it('rejects an empty file, which would start a different node', () => {
    const path = `${temporaryDirectory()}/node.toml`;
    writeFileSync(path, '\n');
    expect(() => loadConfig({ path, env: {} })).toThrow('is empty; to start with the defaults, leave --config out');
    expect(loadConfig({ path: '/dev/null', env: { MINICHAIN_NODE_NODE_ID: 'a' } }).node.nodeId).toBe('a');
  });
});
