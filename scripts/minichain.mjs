#!/usr/bin/env node
// The `minichain` command.
import './check-node.mjs';
import { existsSync } from 'node:fs';
import module from 'node:module';

const entry = new URL('../dist/bundle/main.js', import.meta.url);
/** A node under load makes little that lasts: more room for new objects takes 100 MiB and makes it hardly faster. */
const LESS_MEMORY = '--max-semi-space-size=4';

/** An install from git is built by a script, which npm skips with `ignore-scripts`. */
const NOT_BUILT =
  "is not built, probably because npm ran no install scripts (ignore-scripts): install a release's .tgz file, which needs none, or install again with --ignore-scripts=false";

function stop(message) {
  process.stderr.write(`minichain ${message}\n`);
  process.exitCode = 1;
}

/** Node.js takes this flag only as it starts, so the process begins anew with it. Windows cannot do that. */
function saveMemory() {
  const flags = [...process.execArgv, process.env.NODE_OPTIONS ?? ''].join(' ');
  if (process.platform === 'win32' || process.connected || flags.includes('--max-semi-space-size')) return;
  process.execve(process.execPath, [process.execPath, LESS_MEMORY, ...process.execArgv, ...process.argv.slice(1)]);
}

if (!existsSync(entry)) {
  const isCheckout = existsSync(new URL('../src', import.meta.url));
  stop(isCheckout ? 'is not built yet: run `npm run build`' : NOT_BUILT);
} else {
  if (process.argv[2] === 'start') saveMemory();
  module.enableCompileCache();
  import(entry.href).catch((error) => {
    const isPackageMissing = error.code === 'ERR_MODULE_NOT_FOUND' && /Cannot find package/.test(error.message);
    stop(isPackageMissing ? 'lacks packages: run `npm ci`, or install it again' : `failed: ${error.stack || error}`);
  });
}
