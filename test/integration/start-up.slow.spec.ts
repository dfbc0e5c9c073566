import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { NodeProcess } from '../support/node-process.js';
import { temporaryDirectory } from '../support/temp-dir.js';

/**
 * A preload script that prints each V8 flag as it is set, and whether the built-in modules for REST and gRPC were
 * already loaded.
 */
const WATCH = `
const v8 = require('node:v8');
const { setFlagsFromString } = v8;
v8.setFlagsFromString = (flag) => {
  const isLoaded = ['http', 'http2', 'tls', 'crypto'].every((name) => process.moduleLoadList.includes('NativeModule ' + name));
  console.log('V8 gets ' + flag + (isLoaded ? ' after' : ' before') + ' the modules');
  setFlagsFromString(flag);
};
require('node:module').syncBuiltinESMExports();
`;

it('a node limits its heap only after loading its modules, which V8 would otherwise compile again', async () => {
  const directory = temporaryDirectory();
  const watch = join(directory, 'watch.cjs');
  writeFileSync(watch, WATCH);
  const prefix = ['/usr/bin/env', `NODE_OPTIONS=--require "${watch}"`];
  const node = await NodeProcess.create('node-1', join(directory, 'data'), {}, prefix);
  await node.spawn().ready();
  await node.kill('SIGTERM');
  expect(node.output.match(/^V8 gets .*/m)?.[0]).toBe('V8 gets --heap-growing-percent=30 after the modules');
});
