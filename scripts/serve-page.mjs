// Vite's server for `npm run start:dev`. It serves the page from its sources, and passes all other requests to the
// cluster's first node. It sends its address to start-dev.mjs, and receives that of the node after each restart.
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { createServer, normalizePath } from 'vite';

const inClone = (path) => normalizePath(fileURLToPath(new URL(`../${path}`, import.meta.url)));

/** The page itself, and the paths under which Vite serves its client and the modules outside src/page. */
const VITE_PATH = /^\/($|@|node_modules\/)/;
/** Looser than the node's policy, because Vite injects styles and reconnects through a worker. */
const POLICY = [
  "default-src 'self'",
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data:",
  "worker-src 'self' blob:",
  'connect-src *',
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

/** @type {import('../src/playground/cluster/processes/dev-page.js').FirstNode | undefined} */
let firstNode;
process.on('message', (message) => (firstNode = message));
process.on('disconnect', () => process.exit(0));

/** @type {import('vite').Plugin} */
const withCluster = {
  name: 'with-cluster',
  configureServer({ middlewares, watcher, moduleGraph }) {
    // Outside src/page, Vite watches only the files that it has loaded, and would miss a new one.
    watcher.add(inClone('src'));
    // A save that closely follows a file's creation is reported as part of it.
    watcher.on('add', (path) => moduleGraph.onFileChange(normalizePath(path)));
    middlewares.use((request, response, next) => (isForVite(request.url) ? next() : forward(request, response)));
  },
  watchChange(path) {
    if (path === inClone('src/common/languages/en.json')) updateTextsOfCommands(path);
  },
};

const server = await createServer({
  configFile: inClone('src/page/vite.config.ts'),
  plugins: [withCluster],
  appType: 'mpa',
  clearScreen: false,
  server: {
    host: '127.0.0.1',
    // If the port is taken, Vite uses the next free one.
    port: Number(process.env.DEV_PAGE_PORT || 5173),
    // By default, Vite lets pages on every other local port read the responses, including those of the node.
    cors: false,
    // By default, Vite serves the whole clone, including the nodes' keys and databases in `data`.
    fs: { allow: [inClone('src'), inClone('node_modules')] },
    // By default, Vite ignores a save within 50 ms of the previous one, such as that of an editor's formatter.
    watch: { awaitWriteFinish: { stabilityThreshold: 30, pollInterval: 10 } },
    headers: { 'Content-Security-Policy': POLICY, 'Cross-Origin-Resource-Policy': 'same-origin' },
  },
});
await server.listen();
process.send(new URL(server.resolvedUrls.local[0]).origin);

/** Some folders have the name of a route, such as `coins`, so a prefix cannot tell a module from a route. */
function isForVite(url) {
  const [path] = url.split('?');
  try {
    return VITE_PATH.test(path) || statSync(join(inClone('src/page'), decodeURI(path))).isFile();
  } catch {
    return false;
  }
}

/**
 * Keeps the caller's Host and Origin, so that the node's guards judge them. If the node is down or ends, the
 * connection breaks, as it would without this server.
 */
function forward(request, response) {
  if (firstNode === undefined) {
    response.destroy();
    return;
  }
  const { url, cert } = firstNode;
  const options = { method: request.method, path: request.url, headers: request.headers };
  // Only the node's own certificate is trusted, so the name in it does not matter.
  const trust = { ca: cert, allowPartialTrustChain: true, checkServerIdentity: () => undefined };
  const toNode = cert === undefined ? http.request(url, options) : https.request(url, { ...options, ...trust });
  toNode.on('error', () => response.destroy());
  toNode.on('response', (answer) => {
    response.writeHead(answer.statusCode, answer.headers).flushHeaders();
    pipeline(answer, response, () => undefined);
  });
  response.on('close', () => toNode.destroy());
  request.pipe(toNode);
}

/** The commands read the English texts from the build. */
function updateTextsOfCommands(path) {
  try {
    const texts = readFileSync(path, 'utf8');
    JSON.parse(texts.trim());
    writeFileSync(inClone('dist/common/languages/en.json'), texts);
  } catch (error) {
    process.stderr.write(`minichain: the commands keep their previous texts: ${path}: ${error.message}\n`);
  }
}
