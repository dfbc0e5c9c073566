import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { removableDirectory } from '../../../../test/support/removable-directory.js';
import { parseConfig } from '../../base/config/load-config.js';
import { PublicOrigins } from './public-origins.js';

const BROWSER = { host: 'localhost:8091', 'sec-fetch-site': 'none' };

let volume: string;
beforeEach(() => {
  const directory = removableDirectory();
  volume = directory.path;
  return () => directory.remove();
});

const newContainer = (): string => mkdtempSync(join(volume, 'container-'));

function start(nodeId: string, container = newContainer(), variables: Record<string, string> = {}): PublicOrigins {
  const env = {
    MINICHAIN_NODE_NODE_ID: nodeId,
    MINICHAIN_LAB_ENABLED: 'true',
    MINICHAIN_LAB_SOCKET: join(volume, 'lab.sock'),
    MINICHAIN_LAB_NODES: 'http://node1:8091,http://node2:8091',
    MINICHAIN_LAB_PUBLIC_URLS: 'http://localhost:8091,http://localhost:8092',
    ...variables,
  };
  return new PublicOrigins(parseConfig({ toml: '', env, needsTls: false }), container);
}

it('trusts only the origins under which a browser has reached a node', () => {
  const [one, two] = [start('node-1'), start('node-2')];
  expect(two.isConfirmed('http://localhost:8091')).toBe(false);
  one.notice(BROWSER);
  two.notice({ ...BROWSER, host: 'localhost:18092' });
  expect(two.isConfirmed('http://localhost:8091')).toBe(true);
  expect(two.isConfirmed('http://127.0.0.1:8091')).toBe(true);
  expect(two.isConfirmed('http://[::1]:8091')).toBe(false);
  expect(one.isConfirmed('http://localhost:8092')).toBe(false);
  expect(one.isConfirmed('http://localhost:18092')).toBe(false);
});

it('ignores a health check', () => {
  const node = start('node-2');
  node.notice({ host: '127.0.0.1:8091' });
  expect(node.isConfirmed('http://127.0.0.1:8091')).toBe(false);
});

it('keeps an origin when the nodes restart, and forgets it when its container is replaced', () => {
  const container = newContainer();
  start('node-1', container).notice(BROWSER);
  start('node-1', container);
  const two = start('node-2');
  expect(two.isConfirmed('http://localhost:8091')).toBe(true);
  start('node-1');
  expect(two.isConfirmed('http://localhost:8091')).toBe(false);
});

it('notes an origin once the volume can be written again', () => {
  const node = start('node-1');
  const obstacle = join(volume, 'origins');
  writeFileSync(obstacle, '');
  node.notice(BROWSER);
  expect(node.isConfirmed('http://localhost:8091')).toBe(false);
  rmSync(obstacle);
  node.notice(BROWSER);
  expect(node.isConfirmed('http://localhost:8091')).toBe(true);
});

it('offers the page no origin if the node needs a token', () => {
  expect(start('node-1').candidates).toContain('http://127.0.0.1:8092');
  expect(start('node-1', newContainer(), { MINICHAIN_HTTP_WRITE_TOKEN: 't'.repeat(32) }).candidates).toEqual([]);
});
