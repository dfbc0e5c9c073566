import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { loadConfig } from '../../../node/base/config/load-config.js';
import { keepProtection } from './protection-mark.js';

const COMPOSE = { MINICHAIN_LAB_STARTED_BY: 'compose' };
const TOKEN = { MINICHAIN_HTTP_WRITE_TOKEN: 't'.repeat(32) };
const READ_TOKEN = { ...TOKEN, MINICHAIN_HTTP_REQUIRE_READ_TOKEN: 'true' };

function starter(dataDir: string): (env: Record<string, string>) => () => void {
  const node = {
    MINICHAIN_NODE_NODE_ID: 'node-2',
    MINICHAIN_NODE_DATA_DIR: dataDir,
    MINICHAIN_NODE_P2P_HOST: '127.0.0.1',
  };
  return (env) => () => keepProtection(loadConfig({ env: { ...node, ...env } }));
}

it('under Compose, data gains protection freely, and loses it only with its mark', () => {
  const dataDir = join(temporaryDirectory(), 'data');
  const start = starter(dataDir);
  for (const env of [{}, TOKEN, READ_TOKEN, READ_TOKEN]) start({ ...COMPOSE, ...env })();
  expect(start({ ...COMPOSE, ...TOKEN })).toThrow('would now lack read tokens.');
  expect(start(COMPOSE)).toThrow(/write tokens and read tokens.*COMPOSE_FILE.*--entrypoint rm node2 \S+protected.txt/s);
  rmSync(join(dataDir, 'protected.txt'));
  expect(start(COMPOSE)).not.toThrow();
});

it('other nodes get no mark', () => {
  const dataDir = temporaryDirectory();
  starter(dataDir)(TOKEN)();
  expect(readdirSync(dataDir)).toEqual([]);
});
