#!/usr/bin/env node
// The `minichain` command.
import { isCheckout } from './check-node.mjs';
import { existsSync } from 'node:fs';
import { MALLOC_ENV, NODE_FLAGS } from './memory-settings.mjs';

const entry = new URL('../dist/bundle/main.js', import.meta.url);
/** These commands run under the node's memory limit, and may work through the whole chain or all private records. */
const LONG_RUNNING = ['start', 'check-data', 'reindex', 'restore', 'erase'];
/** Matches a path such as /dev/fd/3, which a shell also passes for `<(command)`. */
const DESCRIPTOR_PATH = /\/(dev|proc\/(self|\d+))\/fd\//;

/** An installation from git is built by an install script, which npm skips with `ignore-scripts`. */
const NOT_BUILT =
  "is not built, probably because npm ran no install scripts (ignore-scripts): install a release's .tgz file, which needs none, or install again with --ignore-scripts=false";

const OUTDATED = 'minichain: the build is out of date: run `npm run build`, then start again\n';

function stop(message) {
  process.stderr.write(`minichain ${message}\n`);
  process.exitCode = 1;
}

function namesDescriptor() {
  const settings = Object.entries(process.env).flatMap(([name, value]) => (name.startsWith('MINICHAIN_') ? value : []));
  return [...process.argv.slice(2), ...settings].some((text) => DESCRIPTOR_PATH.test(text));
}

/** Re-executes the process with the memory settings. Windows does not support execve. */
function saveMemory() {
  const flags = [...process.execArgv, process.env.NODE_OPTIONS ?? ''].join(' ');
  if (process.platform === 'win32' || process.connected || flags.includes('--max-semi-space-size')) return;
  // Inherited descriptors other than the standard three would be closed.
  if (namesDescriptor()) return;
  const args = [process.execPath, ...NODE_FLAGS, ...process.execArgv, ...process.argv.slice(1)];
  process.execve(process.execPath, args, { ...MALLOC_ENV, ...process.env });
}

/**
 * Warns if nodes are about to run older code than the clone's. It does not build, because a build would replace the
 * files under nodes that are already running. A parent with an IPC channel is responsible for the build: a cluster
 * warns for its nodes, and start-dev.mjs has just built what they need.
 */
async function warnIfOutdated() {
  if (!['start', 'cluster'].includes(process.argv[2]) || process.connected || !isCheckout()) return;
  try {
    const { isOutdated } = await import('./build.mjs');
    if (isOutdated()) process.stderr.write(OUTDATED);
  } catch (error) {
    process.stderr.write(`minichain: cannot tell whether the build is out of date: ${error.message}\n`);
  }
}

if (!existsSync(entry)) {
  stop(isCheckout() ? 'is not built yet: run `npm run build`' : NOT_BUILT);
} else {
  if (LONG_RUNNING.includes(process.argv[2]) || process.argv.slice(2, 4).join(' ') === 'member recover') saveMemory();
  warnIfOutdated()
    .then(() => import(entry.href))
    .catch((error) => stop(`failed: ${error.stack || error}`));
}
