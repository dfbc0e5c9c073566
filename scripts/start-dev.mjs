// npm run start:dev: runs the cluster as `npm start` does, and rebuilds and restarts it when one of its sources
// or settings changes. Vite's server shows the page from its sources, so saving a page file or a text restarts no node.
import './check-node.mjs';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, statSync, watch } from 'node:fs';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
/** Editors' temporary files start with a dot, or have another ending. */
const SOURCE = /^[^.].*(?<!\.spec)\.(tsx?|mjs|proto|css|html|svg|json|toml)$/;
/** The cluster does not contain minichain.html. */
const TAB = join(root, 'src/playground/tab');
/** The sources of the page, and its texts. */
const PAGE = /^src\/(page|log\/page|playground\/(learn|\w+\/page)|consensus\/browser|common\/languages)\//;
/** Saving a file causes several events, and a formatter or git may change many files. */
const QUIET_MS = 150;
const POLL_MS = 100;
const WITH_IPC = ['inherit', 'inherit', 'inherit', 'ipc'];

let isStopping = false;
/** One build and the cluster that follows it. A change or a signal aborts it. */
let round;
/** The source files as they were when this round began. */
let sources;
/** True after a build or a cluster has failed. The cause may be in any file, including those of the page. */
let hasFailed;
/** Vite's server, which outlives the rounds, so that the page keeps its address. */
let page;
let watchers = [];
let quietTimer;

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, stop);
say('the build does not check types; `npm run check:lint` does');
// oxlint-disable-next-line no-unmodified-loop-condition -- a signal sets it
while (!isStopping) {
  round = new AbortController();
  sources = watchSources();
  hasFailed = false;
  await buildAndRun(round.signal);
}
page?.server.kill();
await page?.exited;
process.exit(0);

async function buildAndRun(signal) {
  const aborted = once(signal, 'abort');
  say('building ...');
  // The nodes' own copy of the page is built only once, so that unfinished work on the page delays no restart.
  const targets = page === undefined ? ['program', 'page', 'phone'] : ['program', 'phone'];
  // A build always runs to its end, because killing it would leave its tools running.
  const [buildStatus] = await once(run('build.mjs', targets), 'exit');
  if (signal.aborted) return;
  // The server starts after the build, which generates some of the page's sources.
  const pageUrl = buildStatus === 0 ? await (page ??= servePage()).url : undefined;
  if (signal.aborted) return;
  if (pageUrl !== undefined) {
    const env = { ...process.env, DEV_PAGE_URL: pageUrl };
    const cluster = run('minichain.mjs', ['cluster', ...process.argv.slice(2)], { stdio: WITH_IPC, env });
    cluster.on('message', (firstNode) => page?.server.send(firstNode, () => void returnToLastChain(cluster, pageUrl)));
    void aborted.then(() => cluster.kill());
    const [status] = await once(cluster, 'exit');
    if (signal.aborted) return;
    // The cluster has done what was asked, such as --help.
    if (status === 0) return stop();
  }
  say('waiting for a change in src, proto or config; Ctrl-C stops');
  hasFailed = true;
  // The repair may have been saved already.
  onEvent();
  await aborted;
}

/**
 * A cluster always starts on its first chain, and only offers the one that was in use last. The requests go through
 * Vite's server, which knows the first node's certificate.
 */
async function returnToLastChain(cluster, pageUrl) {
  const isRunning = () => !cluster.killed && cluster.exitCode === null && cluster.signalCode === null;
  let chains;
  while (chains === undefined) {
    await sleep(POLL_MS);
    if (!isRunning()) return;
    try {
      const response = await fetch(`${pageUrl}/lab`);
      // The lab is off, or needs a token.
      if ([401, 404].includes(response.status)) return;
      ({ chains } = await response.json());
    } catch {
      // The node is not up yet.
    }
  }
  const last = chains.find(({ wasLast }) => wasLast);
  if (last === undefined) return;
  say(`returning to the chain ${last.name}`);
  const response = await fetch(`${pageUrl}/lab/chains/${last.name}`, { method: 'POST' }).catch(() => undefined);
  if (!response?.ok && isRunning())
    say(`the nodes stay on their first chain: run \`./minichain lab chain ${last.name}\``);
}

/** Starts Vite's server. `url` resolves to undefined if it cannot start. */
function servePage() {
  const server = run('serve-page.mjs', [], { stdio: WITH_IPC });
  const exited = once(server, 'exit').then(([status]) => {
    page = undefined;
    if (status) say("the page's server has failed; it starts again with the next build");
  });
  return { server, exited, url: Promise.race([once(server, 'message').then(([url]) => url), exited]) };
}

function run(script, args, options = { stdio: 'inherit' }) {
  return spawn(process.execPath, [join(root, 'scripts', script), ...args], options);
}

function stop() {
  isStopping = true;
  round.abort();
}

/** Watches the folders that exist now, and returns the path and the modification time of each source file. */
function watchSources() {
  const previous = watchers;
  watchers = [];
  const files = ['src', 'proto', 'config'].flatMap((folder) => watchFolder(join(root, folder)));
  for (const watcher of previous) watcher.close();
  return files;
}

/** On Linux, the `recursive` option watches each file, and can lose one that an editor replaces by renaming. */
function watchFolder(folder) {
  try {
    watchers.push(watch(folder, onEvent).on('error', onEvent));
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return entry.name === 'generated' || path === TAB ? [] : watchFolder(path);
      if (!SOURCE.test(entry.name)) return [];
      return `${relative(root, path).replaceAll('\\', '/')} ${statSync(path, { throwIfNoEntry: false })?.mtimeMs}`;
    });
  } catch (error) {
    if (error.code !== 'ENOENT') say(`cannot watch for changes: ${error.message}`);
    return [];
  }
}

function onEvent() {
  clearTimeout(quietTimer);
  quietTimer = setTimeout(() => {
    const [before, now] = [sources, watchSources()].map((files) =>
      files.filter((file) => hasFailed || !PAGE.test(file)).join('\n'),
    );
    if (now === before || round.signal.aborted) return;
    say('a file has changed');
    round.abort();
  }, QUIET_MS);
}

function say(message) {
  process.stderr.write(`minichain: ${message}\n`);
}
