// Runs a node like `minichain start`, but with a tiny block index, so that kills also hit the writes of that index.
import { enableCompileCache } from 'node:module';
import { pathToFileURL } from 'node:url';

enableCompileCache();
const load = (path) => import(pathToFileURL(`${process.cwd()}/${path}`).href);
const [{ runNode }, { loadConfig }, { logAdditions }, { TINY_TREE }] = await Promise.all([
  load('dist/node/run-node.js'),
  load('dist/node/base/config/load-config.js'),
  load('dist/log/node/addition.js'),
  load('test/support/tiny-tree.ts'),
]);
await runNode(loadConfig({ env: process.env }), { treeSizes: TINY_TREE, additions: logAdditions });
process.exit(0);
